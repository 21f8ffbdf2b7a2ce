using System.Globalization;

namespace Catga.Jobs.Queues;

/// <summary>The pause of a queue. A hold is a pause with an end time, <paramref name="Until"/>.</summary>
/// <remarks>Earlier releases read every record as run progress, so the times use IDs that no run has.</remarks>
internal sealed record QueuePause(DateTimeOffset Since, DateTimeOffset? Until)
{
    /// <summary>Identifies the bulk stop that has set this hold; null for any other pause.</summary>
    internal Guid? StopId { get; init; }

    /// <summary>Reads a pause record; null if it is not stored.</summary>
    internal static QueuePause? Read(CoordinationRecord record) => record.ReadProgress() is { Count: > 0 } times
        ? new(Parse(times[Guid.Empty]), times.TryGetValue(Guid.AllBitsSet, out var until) ? Parse(until) : null)
        {
            StopId = times.Keys.Except([Guid.Empty, Guid.AllBitsSet]).Cast<Guid?>().FirstOrDefault(),
        }
        : null;

    /// <summary>Reads the pauses, by queue name.</summary>
    internal static Dictionary<string, QueuePause> ReadAll(IEnumerable<CoordinationRecord> records) => records
        .Where(record => record.Name.StartsWith(CoordinationRecord.PausePrefix, StringComparison.Ordinal))
        .ToDictionary(
            record => record.Name[CoordinationRecord.PausePrefix.Length..], record => Read(record)!,
            StringComparer.Ordinal);

    internal CoordinationRecord WriteTo(CoordinationRecord record)
    {
        Dictionary<Guid, RunProgress> times = new() { [Guid.Empty] = Format(Since) };
        if (Until is { } until)
            times[Guid.AllBitsSet] = Format(until);
        if (StopId is { } stop)
            times[stop] = Format(Since);
        return record with { Progress = CoordinationRecordExtensions.Write(times) };
    }

    private static RunProgress Format(DateTimeOffset time) => new(0, time.ToString("O", CultureInfo.InvariantCulture));

    private static DateTimeOffset Parse(RunProgress time) =>
        DateTimeOffset.Parse(time.Text!, CultureInfo.InvariantCulture);
}
