namespace Catga.Cluster;

/// <summary>
/// Determines when an unresponsive member has failed. Register an implementation as a singleton to replace the fixed
/// <see cref="MembershipOptions.DemoteAfter"/> timeout.
/// </summary>
/// <remarks>
/// The leader revokes a failed member's vote, so that the cluster can tolerate another failure. The member regains its
/// vote after it reconnects and catches up.
/// </remarks>
public interface IFailureDetector
{
    /// <summary>Decides whether a member has failed. Only the leader calls this method, and only for voters.</summary>
    /// <param name="member">The member that is disconnected from the leader.</param>
    /// <param name="silence">How long the member has been disconnected.</param>
    /// <returns>True to revoke the member's vote.</returns>
    bool HasFailed(ClusterMember member, TimeSpan silence);
}
