using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Jobs.Queues;

/// <summary>Finds coordination records, and reads and writes their progress.</summary>
internal static class CoordinationRecordExtensions
{
    private const string QueueVersionPrefix = "queue/";

    internal static bool IsOfWorker(this CoordinationRecord record) =>
        !record.Name.StartsWith(QueueVersionPrefix, StringComparison.Ordinal);

    /// <summary>Finds a coordination record. One that is not stored has version 0.</summary>
    internal static async Task<CoordinationRecord> FindRecordAsync(
        this IQueueStore store, string name, CancellationToken cancellationToken) =>
        (await store.ReadCoordinationRecordsAsync(cancellationToken).ConfigureAwait(false))
            .FirstOrDefault(record => record.Name == name)
            ?? new(name, Version: 0);

    /// <summary>
    /// Reads the version record of a queue. A change that includes it fails if another process has stored one in the
    /// meantime. Unlike a lock, it does not let a paused process block others.
    /// </summary>
    internal static Task<CoordinationRecord> ReadQueueVersionAsync(
        this IQueueStore store, string queue, CancellationToken cancellationToken) =>
        store.FindRecordAsync(QueueVersionPrefix + queue, cancellationToken);

    internal static string? Write(Dictionary<Guid, RunProgress> progress) =>
        progress.Count == 0 ? null : JsonSerializer.Serialize(progress, ProgressJson.Default.DictionaryGuidRunProgress);

    internal static Dictionary<Guid, RunProgress> ReadProgress(this CoordinationRecord record) =>
        record.Progress is null
            ? []
            : JsonSerializer.Deserialize(record.Progress, ProgressJson.Default.DictionaryGuidRunProgress)!;
}

[JsonSerializable(typeof(Dictionary<Guid, RunProgress>))]
internal sealed partial class ProgressJson : JsonSerializerContext;
