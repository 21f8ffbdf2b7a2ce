using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Jobs.Queues;

/// <summary>Reads and writes what the marks of workers and queues mean.</summary>
internal static class WorkMarks
{
    private const string TurnPrefix = "queue/";

    internal static bool IsOfWorker(this WorkMark mark) => !mark.Name.StartsWith(TurnPrefix, StringComparison.Ordinal);

    /// <summary>Finds a mark. One that is not stored has the version 0.</summary>
    internal static async Task<WorkMark> FindMarkAsync(
        this IQueueStore store, string name, CancellationToken cancellationToken) =>
        (await store.ReadMarksAsync(cancellationToken).ConfigureAwait(false)).FirstOrDefault(mark => mark.Name == name)
            ?? new(name, Version: 0);

    /// <summary>
    /// Reads the turn of a queue. A change that includes it fails if another process has stored one in the meantime.
    /// Unlike a lock, it does not let a paused process block others.
    /// </summary>
    internal static Task<WorkMark> FindTurnAsync(
        this IQueueStore store, string queue, CancellationToken cancellationToken) =>
        store.FindMarkAsync(TurnPrefix + queue, cancellationToken);

    // Earlier releases read every mark as the progress of some runs, and no run has the empty id.
    internal static WorkMark PausedAt(this WorkMark pause, DateTimeOffset now) => pause with
    {
        Progress = Write(new() { [Guid.Empty] = new(0, now.ToString("O", CultureInfo.InvariantCulture)) }),
    };

    /// <summary>Reads which queues are paused, and since when.</summary>
    internal static async Task<Dictionary<string, DateTimeOffset>> ReadPausesAsync(
        this IQueueStore store, CancellationToken cancellationToken) =>
        (await store.ReadMarksAsync(cancellationToken).ConfigureAwait(false))
            .Where(mark => mark.Name.StartsWith(WorkMark.PausePrefix, StringComparison.Ordinal))
            .ToDictionary(
                mark => mark.Name[WorkMark.PausePrefix.Length..],
                mark => DateTimeOffset.Parse(mark.ReadProgress()[Guid.Empty].Text!, CultureInfo.InvariantCulture),
                StringComparer.Ordinal);

    internal static string? Write(Dictionary<Guid, RunProgress> progress) =>
        progress.Count == 0 ? null : JsonSerializer.Serialize(progress, ProgressJson.Default.DictionaryGuidRunProgress);

    internal static Dictionary<Guid, RunProgress> ReadProgress(this WorkMark mark) => mark.Progress is null
        ? []
        : JsonSerializer.Deserialize(mark.Progress, ProgressJson.Default.DictionaryGuidRunProgress)!;
}

[JsonSerializable(typeof(Dictionary<Guid, RunProgress>))]
internal sealed partial class ProgressJson : JsonSerializerContext;
