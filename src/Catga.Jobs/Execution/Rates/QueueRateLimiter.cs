namespace Catga.Jobs.Execution;

/// <summary>Applies the rate limit of one queue without comparing the clocks of replicas.</summary>
/// <remarks>
/// Each claim writes a new stamp into the queue's version record, and fails if that has changed. A process may claim n
/// runs after it has seen the same stamp for n intervals on its own clock. Idle time does not add up to a burst: one
/// claim takes at most the share of a tenth of a second, or one run.
/// </remarks>
/// <param name="interval">The time between two starts.</param>
/// <param name="clock">The clock of this process.</param>
internal sealed class QueueRateLimiter(TimeSpan interval, TimeProvider clock)
{
    private static readonly TimeSpan LargestShare = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MinCheckInterval = TimeSpan.FromMilliseconds(10);

    private readonly int _mostAtOnce = int.Max(1, (int)(LargestShare / interval));
    private readonly long _createdAt = clock.GetTimestamp();
    private readonly Lock _lock = new();
    private string? _stamp;
    private bool _isOwnStamp;
    private TimeSpan _since;
    private TimeSpan _nextStart;

    internal TimeSpan Interval => interval;

    /// <summary>When to read the queue version again. While others claim runs, this process keeps polling.</summary>
    internal TimeSpan TimeToNextCheck
    {
        get
        {
            lock (_lock)
            {
                long remaining = long.Max((_since + interval - Now).Ticks, 0);
                long step = long.Max(interval.Ticks / 4, MinCheckInterval.Ticks);
                return new(_isOwnStamp ? remaining : long.Min(remaining, step));
            }
        }
    }

    private TimeSpan Now => clock.GetElapsedTime(_createdAt);

    /// <summary>Returns how many runs a claim that is based on this queue version may take.</summary>
    internal int CountPermits(CoordinationRecord queueVersion)
    {
        lock (_lock)
        {
            if (queueVersion.Progress is null)
                return 1;
            if (queueVersion.Progress != _stamp)
                (_stamp, _isOwnStamp, _since) = (queueVersion.Progress, false, Now);
            return (int)double.Clamp((Now - _since) / interval, 0, _mostAtOnce);
        }
    }

    /// <summary>Starts the next interval at the time when this process sent its successful claim.</summary>
    internal void RecordClaim(CoordinationRecord queueVersion, int count, long sent)
    {
        lock (_lock)
        {
            // At a high rate, the fractions of intervals add up.
            TimeSpan time = clock.GetElapsedTime(_createdAt, sent);
            TimeSpan paid = _since + (interval * count);
            bool keepsFraction = _stamp is not null && count < _mostAtOnce && paid <= time && time - paid < interval;
            (_stamp, _isOwnStamp, _since) = (queueVersion.Progress, true, keepsFraction ? paid : time);
        }
    }

    /// <summary>Counts a start in this process, and returns how long it must wait.</summary>
    internal TimeSpan ReserveStart()
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            TimeSpan start = _nextStart > now ? _nextStart : now;
            _nextStart = start + interval;
            return start - now - (interval * _mostAtOnce);
        }
    }
}
