namespace Catga.Cluster;

/// <summary>
/// Options for automatic membership changes by the leader, from the <c>Cluster:Membership</c> section. Use the same
/// values on all nodes, because any node can become the leader.
/// </summary>
public sealed class MembershipOptions
{
    /// <summary>Whether the leader adds and removes members when <c>Cluster:Members</c> changes at run time.</summary>
    /// <value>Default: false. The list is then used only when the cluster is formed.</value>
    public bool ReloadMembers { get; set; }

    /// <summary>
    /// The fully qualified DNS name of a service whose SRV records list the members, such as
    /// <c>_http._tcp.shop.default.svc.cluster.local</c>. The leader adds and removes members when the records change.
    /// </summary>
    /// <remarks>
    /// DNS lists running nodes, not cluster members. The leader therefore never removes a member that is also in
    /// <c>Cluster:Members</c>, no matter how long it is down.
    /// </remarks>
    /// <value>
    /// Default: none. Each node's <c>Cluster:LocalNodeEndpoint</c> must use the host and port of its record. To query
    /// DNS servers other than the machine's, register a <see cref="System.Net.DnsResolver"/>.
    /// </value>
    public string? DnsService { get; set; }

    /// <summary>How often the leader reads the member list and checks for unresponsive members.</summary>
    /// <value>Greater than zero, up to one hour. Default: 5 s.</value>
    public TimeSpan CheckInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long an unlisted member must be unresponsive before the leader removes it.</summary>
    /// <value>Zero to 365 days. Default: 1 minute.</value>
    public TimeSpan RemoveAfter { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a member must be unresponsive before it loses its vote, so that the cluster can tolerate another
    /// failure. The member regains its vote after it reconnects and catches up.
    /// </summary>
    /// <value>Greater than zero, up to 365 days. Default: none, so unresponsive members keep their votes.</value>
    public TimeSpan? DemoteAfter { get; set; }

    /// <summary>The minimum number of voters to keep, no matter how many members are unresponsive.</summary>
    /// <value>At least 1. Default: 3.</value>
    public int MinVoters { get; set; } = 3;
}
