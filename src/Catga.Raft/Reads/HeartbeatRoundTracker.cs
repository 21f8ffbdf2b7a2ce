namespace Catga.Raft.Reads;

/// <summary>
/// Numbers the leader's messages in rounds. A reply to a round proves that the follower still followed after the round
/// was opened. Reads and leases are based on this.
/// </summary>
internal sealed class HeartbeatRoundTracker
{
    private readonly Queue<(long Round, TimeSpan OpenedAt)> _open = new();

    public long Current { get; private set; }

    public void Open(TimeSpan now) => _open.Enqueue((++Current, now));

    /// <summary>Returns when a round was opened, or null if the round is no longer needed.</summary>
    public TimeSpan? OpenedAt(long round)
    {
        if (!_open.TryPeek(out (long Round, TimeSpan OpenedAt) oldest) || round < oldest.Round || round > Current)
            return null;

        foreach ((long number, TimeSpan openedAt) in _open)
        {
            if (number == round)
                return openedAt;
        }

        return null;
    }

    public void ForgetBefore(long round)
    {
        while (_open.TryPeek(out (long Round, TimeSpan OpenedAt) oldest) && oldest.Round < round)
            _open.Dequeue();
    }
}
