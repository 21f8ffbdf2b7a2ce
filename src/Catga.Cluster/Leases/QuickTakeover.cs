namespace Catga.Cluster.Leases;

/// <summary>Detects that the leader's process has exited, so that failover need not wait for the lease.</summary>
/// <remarks>
/// Two independent signals are required. First, for one second the leader has neither held its session lock nor renewed
/// its lease. Second, its address, which accepted a connection before, refuses one. A leader without the lock, for
/// example behind a pooler, renews in every iteration. The caller makes one call at a time.
/// </remarks>
internal sealed class QuickTakeover(ISessionLocks locks, TimeProvider clock)
{
    /// <summary>How often the leader and the other nodes check the leader's session lock.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    private string? _reachedNode;
    private (long Version, TimeSpan Since)? _suspect;
    private TimeSpan _heldAt;

    private TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Takes or keeps the session lock, which shows other nodes that this leader is alive.</summary>
    /// <returns>False if the lock is not held, so that the leader must renew its lease instead.</returns>
    public async Task<bool> TryHoldSessionLockAsync(CancellationToken cancellationToken)
    {
        TimeSpan asked = Now;
        bool isHeld = await locks.TryHoldAsync(cancellationToken).ConfigureAwait(false);
        if (isHeld)
            _heldAt = asked;
        return isHeld;
    }

    /// <summary>Whether a leader that cannot reach the store must assume that others see both signals.</summary>
    /// <remarks>If only the store is down, the nodes can reach each other, and the leader keeps its lease.</remarks>
    /// <param name="renewedAt">When the last successful renewal was sent.</param>
    /// <param name="others">The nodes that can take over.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<bool> IsCutOffAsync(
        TimeSpan renewedAt, IEnumerable<NodeDescription> others, CancellationToken cancellationToken)
    {
        // Decide two iterations early, because the next one could come too late.
        if (Now - (renewedAt > _heldAt ? renewedAt : _heldAt) < Silence - (PollInterval * 2))
            return false;

        bool?[] answers = await Task.WhenAll(others.Select(node =>
            AddressProbe.IsListeningAsync(node.Endpoint, clock, cancellationToken))).ConfigureAwait(false);
        return answers.Contains(false);
    }

    /// <summary>Whether both signals indicate that the holder of a lease, which was just read, has exited.</summary>
    public async Task<bool> HasEndedAsync(LeaseRecord? leader, CancellationToken cancellationToken)
    {
        // A leader without the option has no lock.
        if (leader is not { IsHeld: true, Node: { SessionLock: { } process, Endpoint: var endpoint } })
            return false;

        // A wrong address, or a server that has not started, also refuses. So require one accepted connection first.
        if (_reachedNode != leader.Holder)
        {
            if (await AddressProbe.IsListeningAsync(endpoint, clock, cancellationToken).ConfigureAwait(false) == true)
                _reachedNode = leader.Holder;
            return false;
        }

        if (!await locks.IsFreeAsync(process, cancellationToken).ConfigureAwait(false))
            _suspect = null;
        else if (_suspect?.Version != leader.Version)
            _suspect = (leader.Version, Now);

        if (_suspect is not { } suspect || Now - suspect.Since < Silence
            || await AddressProbe.IsListeningAsync(endpoint, clock, cancellationToken).ConfigureAwait(false) != false)
        {
            return false;
        }

        locks.RecordProcessExit(process);
        return true;
    }

    /// <summary>Resets the leader's silence, because an unresponsive store would explain it.</summary>
    public void Forget() => _suspect = null;
}
