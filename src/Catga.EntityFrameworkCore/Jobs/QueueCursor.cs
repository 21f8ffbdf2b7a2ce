using System.Diagnostics;
using Catga.Jobs;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Tracks the position at which the next claim in a queue starts reading.</summary>
/// <remarks>
/// While any long transaction is open, claimed runs stay at the front of the index. So a claim starts shortly before
/// the most recently claimed runs. If another process commits an earlier run, the poll finds it within a second.
/// </remarks>
internal sealed class QueueCursor
{
    private const int RunsToOverlap = 32;

    // The start time of an enqueued command is backdated by this much.
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly PriorityQueue<DateTimeOffset, DateTimeOffset> _newest = new();
    private DateTimeOffset _earliest = DateTimeOffset.MaxValue;
    private long _lastPoll;

    /// <summary>Whether an empty claim should trigger a poll of the whole queue.</summary>
    internal bool MayPoll => Stopwatch.GetElapsedTime(_lastPoll) > MinPollInterval;

    /// <summary>The earliest time that the next claim would read.</summary>
    internal DateTimeOffset Position
    {
        get
        {
            lock (_lock)
            {
                DateTimeOffset overlap = _newest.Count < RunsToOverlap ? DateTimeOffset.MinValue : _newest.Peek();
                return overlap < _earliest ? overlap : _earliest;
            }
        }
    }

    internal void RecordPoll() => _lastPoll = Stopwatch.GetTimestamp();

    /// <summary>Moves the cursor back if necessary, so that the next claim includes a ready run.</summary>
    internal void Include(DateTimeOffset startAt)
    {
        lock (_lock)
            _earliest = startAt < _earliest ? startAt : _earliest;
    }

    /// <summary>Returns the earliest time for a claim that begins now.</summary>
    internal DateTimeOffset Begin()
    {
        lock (_lock)
        {
            DateTimeOffset earliest = Position;
            _earliest = DateTimeOffset.MaxValue;
            return earliest;
        }
    }

    /// <summary>Records the claimed runs, which must be in order.</summary>
    internal void Advance(RunQuery query, IReadOnlyList<JobRun> runs)
    {
        DateTimeOffset latest = query.Until!.Value - HeadStart;
        lock (_lock)
        {
            foreach (DateTimeOffset time in runs.Select(run => run.StartAt < latest ? run.StartAt : latest))
                _newest.Enqueue(time, time);
            while (_newest.Count > RunsToOverlap)
                _newest.Dequeue();

            // The clock was set back.
            if (_newest.Count > 0 && _newest.Peek() > latest)
                _newest.Clear();
            if (runs.Count == query.Max)
                Include(runs[^1].StartAt);
        }
    }
}
