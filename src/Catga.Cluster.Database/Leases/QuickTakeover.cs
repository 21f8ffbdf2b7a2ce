namespace Catga.Cluster.Database.Leases;

/// <summary>Finds out that the leader's process has ended, so that nobody waits for the end of its lease.</summary>
/// <remarks>
/// Two independent signs must say so. For a second, the leader has neither held the lock of its session nor renewed its
/// lease. And its address, which has accepted a connection before, refuses one. A leader without the lock, for example
/// behind a pooler, renews in each turn. The caller makes one call at a time.
/// </remarks>
internal sealed class QuickTakeover(ISessionLocks locks, TimeProvider clock)
{
    /// <summary>How often the leader checks its session, and the others look at it.</summary>
    public static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    private string? _reached;
    private (long Version, TimeSpan Since)? _suspect;
    private TimeSpan _heldAt;

    private TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Shows the others that the session of this leader goes on.</summary>
    /// <returns>False when only a renewal can show that.</returns>
    public async Task<bool> TryShowAsync(CancellationToken cancellationToken)
    {
        TimeSpan asked = Now;
        bool isHeld = await locks.TryHoldAsync(cancellationToken).ConfigureAwait(false);
        if (isHeld)
            _heldAt = asked;
        return isHeld;
    }

    /// <summary>Whether a leader that cannot reach the store must expect that the others see both signs.</summary>
    /// <remarks>When only the store is away, the nodes reach each other, and the leader keeps its lease.</remarks>
    /// <param name="renewedAt">When the last renewal was sent that has succeeded.</param>
    /// <param name="others">The nodes that can take over.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<bool> IsCutOffAsync(
        TimeSpan renewedAt, IEnumerable<NodeDescription> others, CancellationToken cancellationToken)
    {
        // The next turn could come too late.
        if (Now - (renewedAt > _heldAt ? renewedAt : _heldAt) < Silence - (Turn * 2))
            return false;

        bool?[] answers = await Task.WhenAll(others.Select(node =>
            AddressProbe.IsListeningAsync(node.Endpoint, clock, cancellationToken))).ConfigureAwait(false);
        return answers.Contains(false);
    }

    /// <summary>Whether both signs say that the holder of a lease has ended.</summary>
    /// <param name="leader">The lease, as it was just read.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<bool> HasEndedAsync(LeaseRecord? leader, CancellationToken cancellationToken)
    {
        // Leaders of older versions, and those without the option, have no lock.
        if (leader is not { IsHeld: true, Node: { SessionLock: { } process, Endpoint: var endpoint } })
            return false;

        // An address also refuses before its server has started, and if it is wrong.
        if (_reached != leader.Holder)
        {
            if (await AddressProbe.IsListeningAsync(endpoint, clock, cancellationToken).ConfigureAwait(false) == true)
                _reached = leader.Holder;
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

        locks.NoteEnded(process);
        return true;
    }

    /// <summary>Forgets the silence of the leader, because a store that does not answer explains it.</summary>
    public void Forget() => _suspect = null;
}
