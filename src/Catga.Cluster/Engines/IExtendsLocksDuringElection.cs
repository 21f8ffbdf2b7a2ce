namespace Catga.Cluster.Engines;

/// <summary>An engine whose elections outlast a lock's time to live. Holders keep their locks meanwhile.</summary>
/// <remarks>
/// The leader and the holders follow one rule. If the leader has been silent in the store of the leases, its locks stay
/// taken for a full time to live after the silence. So a holder that sees this silence can count it as a renewal. If
/// another leader follows, its grace period gives the same guarantee.
/// </remarks>
internal interface IExtendsLocksDuringElection
{
    /// <summary>Tells the leader that locks are in use, so it renews often enough not to seem silent.</summary>
    void OnLocksInUse(TimeSpan timeToLive);

    /// <summary>On the leader, returns how much of the time since a renewal counts against the lock.</summary>
    TimeSpan CountAgainstLock(TimeSpan sinceRenewal);

    /// <summary>On a follower, checks in the store whether the leader has stopped renewing its lease.</summary>
    /// <returns>
    /// Null unless the leader was still silent after the call began. Otherwise, how long ago a leader may have last
    /// renewed a lock to which the rule applies.
    /// </returns>
    Task<TimeSpan?> ConfirmSilenceAsync();
}
