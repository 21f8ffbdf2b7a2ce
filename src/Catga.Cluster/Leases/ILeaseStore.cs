namespace Catga.Cluster.Leases;

/// <summary>Stores the leases where all nodes can reach them. Each change is atomic.</summary>
internal interface ILeaseStore
{
    /// <summary>Describes the lock that blocked the last change; null if there was none or it is unknown.</summary>
    string? AwaitedLock => null;

    /// <summary>Reads all leases. The result includes every change that was confirmed before the call.</summary>
    Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Changes a lease, unless another process has changed it since it was read.</summary>
    /// <param name="seen">The lease as it was read; null to add it.</param>
    /// <param name="next">The new value of the lease; null to remove it.</param>
    /// <param name="cancellationToken">Ends the wait, but not necessarily the change.</param>
    /// <returns>False if another process has changed the lease.</returns>
    Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken);
}
