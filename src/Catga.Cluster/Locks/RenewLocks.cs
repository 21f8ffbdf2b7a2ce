namespace Catga.Cluster.Locks;

/// <summary>Asks the leader to renew several locks of one node.</summary>
/// <param name="Locks">The renewals.</param>
/// <param name="AskedAt">The timestamp of the holders' clock before any of them has reached the leader.</param>
[MessageName("catga.locks.renew.v1")]
internal sealed record RenewLocks(LockRequest[] Locks, long AskedAt) : IQuery<Renewals>;

/// <summary>The leader's answer.</summary>
/// <param name="Holders">The holders whose locks it has renewed.</param>
/// <param name="AskedAt">The timestamp of the request.</param>
internal sealed record Renewals(Guid[] Holders, long AskedAt);

/// <summary>A leader that cannot receive requests asks a node for the renewals that are overdue there.</summary>
/// <param name="Answer">The leader's answer to those that it has collected before; null if there are none.</param>
[MessageName("catga.locks.collect.v1")]
internal sealed record CollectRenewals(Renewals? Answer) : IQuery<RenewLocks>;
