using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace Catga.Cluster;

/// <summary>A node of the cluster.</summary>
/// <param name="NodeId">The name of the node; null for a configured address at which no node has responded yet.</param>
/// <param name="Endpoint">The address of the node, such as <c>http://node1:5000</c>.</param>
/// <param name="Role">The node's role in the cluster.</param>
/// <param name="IsHealthy">Whether the local node is connected to this member. Always true for the local node.</param>
public sealed record ClusterMember(string? NodeId, string Endpoint, MemberRole Role, bool IsHealthy)
{
    /// <summary>
    /// The <see cref="Metadata"/> key for the address at which clients reach the node, such as
    /// <c>https://node1.example.com</c>. <c>UseLeaderRedirect</c> redirects clients to this address.
    /// </summary>
    public const string PublicAddressKey = "public-address";

    /// <summary>The key under which Raft nodes exchange the format of their store. Users do not see it.</summary>
    internal const string StoreFormatKey = "catga-store";

    /// <summary>Key-value pairs that describe the node, from its <c>Cluster:Metadata</c> setting.</summary>
    /// <value>Empty if the member has never connected to the local node.</value>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether the node votes in elections and counts toward the majority.</summary>
    public bool IsVoter => Role is MemberRole.Voter or MemberRole.Standby;
}

/// <summary>The role of a cluster member.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MemberRole>))]
public enum MemberRole
{
    /// <summary>
    /// The member does not vote yet, because it is still receiving the data. A member that has lost its vote also has
    /// this role until it has caught up again. Before the cluster is formed, all members have it.
    /// </summary>
    CatchingUp,

    /// <summary>The member votes and can become the leader.</summary>
    Voter,

    /// <summary>The member votes but never leads.</summary>
    Standby,

    /// <summary>The member receives the data and serves reads, but never votes or leads.</summary>
    Observer,
}
