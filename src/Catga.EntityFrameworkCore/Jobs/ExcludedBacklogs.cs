using System.Collections.Concurrent;
using Catga.Background;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Remembers the queues that begin with many runs that this process leaves to others.</summary>
/// <remarks>
/// No index has the name of a command, so each poll and claim would read those runs again. They start behind them
/// instead. If another process returns an earlier run to such a queue, the next whole poll finds it.
/// </remarks>
internal sealed class ExcludedBacklogs(TimeProvider clock)
{
    /// <summary>Reading fewer runs costs about as much as a round trip.</summary>
    internal const int MinRuns = 10_000;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    // The transaction of a run this recent may not have committed yet.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Backlog> _queues = new(StringComparer.Ordinal);

    /// <summary>Returns the time before which a queue has only excluded runs; null if it must be read whole.</summary>
    internal DateTimeOffset? FindEnd(string queue, IReadOnlyList<string> except) => Find(queue, except)?.End;

    /// <summary>Whether the queue can begin with excluded runs, and no recent poll has counted them.</summary>
    internal bool NeedsCount(string queue, IReadOnlyList<string> except) =>
        except.Count > 0 && Find(queue, except) is null;

    /// <summary>Returns the time up to which to count the runs.</summary>
    /// <param name="poll">How long the poll of the whole queue took.</param>
    /// <param name="first">The start time of the first run that is not excluded; null if there is none.</param>
    internal DateTimeOffset LimitCount(TimeSpan poll, DateTimeOffset? first)
    {
        DateTimeOffset latest = clock.GetUtcNow() - Margin - poll;
        return first < latest ? first.Value : latest;
    }

    /// <summary>Records the result of the count. The end is null if the queue has few excluded runs.</summary>
    internal void Record(string queue, IReadOnlyList<string> except, DateTimeOffset? end) =>
        _queues[queue] = new(except, end, clock.Real().GetTimestamp());

    /// <summary>Makes the next reads include a run that this process has stored.</summary>
    internal void Include(string queue, string command, DateTimeOffset startAt)
    {
        if (_queues.TryGetValue(queue, out Backlog? known) && startAt < known.End && !known.Except.Contains(command))
            _queues[queue] = known with { End = startAt };
    }

    private Backlog? Find(string queue, IReadOnlyList<string> except) =>
        except.Count > 0 && _queues.TryGetValue(queue, out Backlog? known)
        && clock.Real().GetElapsedTime(known.CheckedAt) < CheckInterval
        && known.Except.SequenceEqual(except, StringComparer.Ordinal)
            ? known
            : null;

    private sealed record Backlog(IReadOnlyList<string> Except, DateTimeOffset? End, long CheckedAt);
}
