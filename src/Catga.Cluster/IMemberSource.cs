namespace Catga.Cluster;

/// <summary>
/// Provides the nodes that should be members, for example from a discovery service. Register an implementation as a
/// singleton. The leader then adds new nodes, and removes unlisted members after they have stopped.
/// </summary>
/// <remarks>
/// Two built-in sources need only a setting: <see cref="MembershipOptions.ReloadMembers"/> and
/// <see cref="MembershipOptions.DnsService"/>.
/// </remarks>
public interface IMemberSource
{
    /// <summary>Gets the member list. Only the leader calls this method.</summary>
    /// <param name="cancellationToken">Canceled when this node stops leading.</param>
    /// <returns>
    /// The node addresses, such as <c>http://node1:5000</c>, exactly as in each node's <c>Cluster:LocalNodeEndpoint</c>
    /// setting. The leader ignores a list that contains none of the current members. If the method throws an exception,
    /// the leader makes no changes and retries later.
    /// </returns>
    ValueTask<IReadOnlyList<string>> GetMembersAsync(CancellationToken cancellationToken);
}
