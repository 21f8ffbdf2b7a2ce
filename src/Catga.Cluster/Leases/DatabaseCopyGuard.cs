namespace Catga.Cluster.Leases;

/// <summary>Prevents a node on a restored copy of the database from contacting the original's nodes.</summary>
/// <remarks>
/// A lease that the node finds at startup may be a copy, until its holder renews it. The caller makes one call at a
/// time.
/// </remarks>
internal sealed class DatabaseCopyGuard(NodeDescription self, ISessionLocks? locks, LeaseTracker tracker)
{
    private HashSet<(string Name, long Version)>? _unverifiedLeases;

    /// <summary>Whether the holder of a lease may use another database.</summary>
    public bool IsUnverified(LeaseRecord record) => _unverifiedLeases?.Contains((record.Name, record.Version)) == true;

    /// <summary>Checks which of the leases that were just read may be copies.</summary>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        _unverifiedLeases ??= [.. tracker.Records.Where(MayBeCopy).Select(record => (record.Name, record.Version))];
        if (tracker.Find(LeaseRecord.Leader) is { Node.SessionLock: { } process } leader && IsUnverified(leader)
            && locks?.Own is not null && await locks.IsHeldHereAsync(process, cancellationToken).ConfigureAwait(false))
        {
            _unverifiedLeases.Remove((leader.Name, leader.Version));
        }
    }

    // Two servers can have the same name, so a leader with a session lock is always verified through that lock.
    private bool MayBeCopy(LeaseRecord record) => record.Node is { } node
        && (node.Database != self.Database || (record.Name == LeaseRecord.Leader && node.SessionLock is not null));
}
