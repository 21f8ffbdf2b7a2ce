using System.Diagnostics;
using Catga.Jobs;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Knows where the next claim of a queue begins to read.</summary>
/// <remarks>
/// While any long transaction is open, each run that was taken stays at the front of the index. So a claim begins
/// shortly before the last ones. If another process commits a run behind that place, the poll finds it within a second.
/// </remarks>
internal sealed class QueueCursor
{
    private const int RunsToOverlap = 32;

    // An enqueued command gets a time that lies so far back.
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortestPollPause = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly PriorityQueue<DateTimeOffset, DateTimeOffset> _newest = new();
    private DateTimeOffset _earliest = DateTimeOffset.MaxValue;
    private long _lastPoll;

    /// <summary>Whether a claim that has found nothing is a reason to look at the whole queue.</summary>
    internal bool MayPoll => Stopwatch.GetElapsedTime(_lastPoll) > ShortestPollPause;

    internal void NotePoll() => _lastPoll = Stopwatch.GetTimestamp();

    /// <summary>Lets the next claim reach a run that is ready.</summary>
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
            Include(_newest.Count < RunsToOverlap ? DateTimeOffset.MinValue : _newest.Peek());
            (DateTimeOffset earliest, _earliest) = (_earliest, DateTimeOffset.MaxValue);
            return earliest;
        }
    }

    /// <summary>Takes note of the runs that a claim has taken, in their order.</summary>
    internal void Advance(RunLine line, IReadOnlyList<JobRun> runs)
    {
        DateTimeOffset latest = line.Until!.Value - HeadStart;
        lock (_lock)
        {
            foreach (DateTimeOffset time in runs.Select(run => run.StartAt < latest ? run.StartAt : latest))
                _newest.Enqueue(time, time);
            while (_newest.Count > RunsToOverlap)
                _newest.Dequeue();

            // The clock was set back.
            if (_newest.Count > 0 && _newest.Peek() > latest)
                _newest.Clear();
            if (runs.Count == line.Max)
                Include(runs[^1].StartAt);
        }
    }
}
