using Catga.Cluster.Engines;

namespace Catga.Cluster.Leases;

/// <summary>Measures gaps between leader writes for <see cref="IExtendsLocksDuringElection"/>. Thread-safe.</summary>
/// <remarks>Nodes of different releases rely on each other's constants, so they must not change.</remarks>
internal sealed class LeaseRenewalGaps(TimeSpan lease, TimeProvider clock)
{
    // This is longer than an election. The limit lets locks expire even if a slow store causes one gap after another.
    private const int MaxLeaseDurations = 2;
    private const double ClockDrift = 1.1;

    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private TimeSpan _sentAt;
    private TimeSpan _steadySince;
    private TimeSpan _hasLocksUntil = TimeSpan.MinValue;

    /// <summary>How often the leader renews its lease while it <see cref="HasLocks"/>.</summary>
    public static TimeSpan Renewal => MaxGap / 2;

    /// <summary>Whether a lock of this leader may still be held.</summary>
    public bool HasLocks
    {
        get
        {
            lock (_lock)
                return Now < _hasLocksUntil;
        }
    }

    private TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Decides from a lease that a follower has read whether the leader is silent.</summary>
    /// <param name="leader">The lease.</param>
    /// <param name="unchangedFor">How long it had been unchanged when the read began.</param>
    /// <param name="knownFor">How long the follower has known the holder, which may not know older locks.</param>
    /// <returns>The result of <see cref="IExtendsLocksDuringElection.ConfirmSilenceAsync"/>.</returns>
    public static TimeSpan? Confirm(LeaseRecord leader, TimeSpan unchangedFor, TimeSpan knownFor)
    {
        if (!leader.IsHeld || unchangedFor < MaxGap * ClockDrift)
            return null;

        TimeSpan longest = TimeSpan.FromMilliseconds(leader.Milliseconds) * MaxLeaseDurations / ClockDrift;
        return knownFor < longest ? knownFor : longest;
    }

    public void OnLocksInUse(TimeSpan timeToLive)
    {
        lock (_lock)
            _hasLocksUntil = Now + timeToLive + (lease * MaxLeaseDurations);
    }

    public void RecordWrite(TimeSpan sentAt)
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            if (now - _sentAt > MaxGap)
                _steadySince = now;
            _sentAt = sentAt;
        }
    }

    public TimeSpan CountAgainstLock(TimeSpan sinceRenewal)
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            TimeSpan steadyFor = now - _sentAt > MaxGap ? TimeSpan.Zero : now - _steadySince;
            TimeSpan least = sinceRenewal - (lease * MaxLeaseDurations);
            return TimeSpan.FromTicks(long.Max(least.Ticks, long.Min(sinceRenewal.Ticks, steadyFor.Ticks)));
        }
    }
}
