using Catga.Cluster;

namespace Catga.Dashboard;

/// <summary>The address at which a browser reaches a node.</summary>
internal static class NodeAddress
{
    // The metadata in which a node lists addresses, separated by spaces. An engine with leases forgets a stopped node.
    private const string ExpectedNodesKey = "expected-nodes";

    /// <summary>Lists the members that have a server, and the expected nodes that are missing.</summary>
    public static IReadOnlyList<ClusterMember> FindServers(IClusterCoordinator? coordinator)
    {
        ClusterMember[] servers =
            [.. coordinator?.Members.Where(member => member.Endpoint != RaftClusterConfiguration.NoEndpoint) ?? []];
        ClusterMember[] missing =
        [
            .. servers.SelectMany(member => member.Metadata.GetValueOrDefault(ExpectedNodesKey)?.Split(' ') ?? [])
                .Select(OriginOf).OfType<string>().Except(servers.Select(Of), StringComparer.Ordinal)
                .Select(address => new ClusterMember(NodeId: null, address, MemberRole.Voter, IsHealthy: false)),
        ];
        return missing.Length == 0 ? servers : [.. servers.Concat(missing).OrderBy(Of, StringComparer.Ordinal)];
    }

    /// <summary>Returns the addresses of all nodes, with both names of this machine; none without a cluster.</summary>
    public static IEnumerable<string> ListAll(IClusterCoordinator? coordinator) => FindServers(coordinator).Select(Of)
        .SelectMany(address => (string[])
        [
            address.Replace("://127.0.0.1:", "://localhost:", StringComparison.Ordinal),
            address.Replace("://localhost:", "://127.0.0.1:", StringComparison.Ordinal),
        ])
        .Distinct(StringComparer.Ordinal);

    /// <summary>Returns the address without a path, such as <c>http://node1:5000</c>.</summary>
    public static string Of(ClusterMember member) =>
        OriginOf(member.Metadata.GetValueOrDefault(ClusterMember.PublicAddressKey)) ?? member.Endpoint;

    private static string? OriginOf(string? url) =>
        Uri.TryCreate(url, UriKind.Absolute, out Uri? address) ? address.GetLeftPart(UriPartial.Authority) : null;
}
