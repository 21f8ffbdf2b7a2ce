namespace Catga.Raft.State;

/// <summary>
/// Remembers the longest delay of a heartbeat. It decides how long a leader can be silent before this node votes for
/// another one: one election timeout if heartbeats are on time, and up to five on a busy machine.
/// </summary>
internal sealed class HeartbeatDelayTracker(RaftSettings settings)
{
    private const int MaxElectionTimeouts = 5;

    // On a busy machine, the next delay can be more than ten times longer than any delay before.
    private const double SafetyFactor = 16;

    // Heartbeats are also this late on an idle machine, for example when another process starts.
    private static readonly TimeSpan NormalDelay = TimeSpan.FromMilliseconds(10);

    // The influence of a delay decreases during this time, and then ends.
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    private TimeSpan _worst;
    private TimeSpan _worstAt;

    public TimeSpan LongestPromise => MaxElectionTimeouts * settings.ElectionTimeout;

    /// <summary>Returns how long this node promises the leader to vote for no other node.</summary>
    public TimeSpan PromiseAt(TimeSpan now)
    {
        TimeSpan needed = settings.HeartbeatInterval + (SafetyFactor * WorstAt(now));
        return TimeSpan.FromTicks(Math.Clamp(needed.Ticks, settings.ElectionTimeout.Ticks, LongestPromise.Ticks));
    }

    /// <summary>Records that a heartbeat was sent or received later than planned.</summary>
    public void Add(TimeSpan delay, TimeSpan now)
    {
        delay -= NormalDelay;

        // A longer delay would not make the promise longer. It would only be remembered for a longer time.
        TimeSpan most = LongestPromise / SafetyFactor;
        if (delay > most)
            delay = most;
        if (delay > WorstAt(now))
        {
            _worst = delay;
            _worstAt = now;
        }
    }

    private TimeSpan WorstAt(TimeSpan now) =>
        now - _worstAt < Memory ? _worst * (1 - ((now - _worstAt) / Memory)) : TimeSpan.Zero;
}
