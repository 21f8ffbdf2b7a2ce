namespace Catga.Cluster.Database.Leases;

/// <summary>Keeps the leases where all nodes can reach them. Each change happens whole, or not at all.</summary>
internal interface ILeaseStore
{
    /// <summary>Says which lock the last change has waited for in vain; null if it has not, or nobody knows.</summary>
    string? AwaitedLock => null;

    /// <summary>Reads all leases. The answer contains every change that was confirmed before the call.</summary>
    Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Changes a lease, unless somebody else has changed it since it was read.</summary>
    /// <param name="seen">The lease as it was read; null to add it.</param>
    /// <param name="next">The lease as it is from now on; null to remove it.</param>
    /// <param name="cancellationToken">Ends the wait, but not necessarily the change.</param>
    /// <returns>False when somebody else has changed it, so that it is not as seen.</returns>
    Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken);
}
