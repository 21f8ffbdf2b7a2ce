using Catga.Cluster;

namespace Catga.Dashboard;

/// <summary>The address at which a browser reaches a node.</summary>
internal static class NodeAddress
{
    /// <summary>Lists the members that have a server. A worker without one cannot serve the page.</summary>
    public static IReadOnlyList<ClusterMember> FindServers(IClusterCoordinator? coordinator) =>
        [.. coordinator?.Members.Where(member => member.Endpoint != RaftClusterConfiguration.NoEndpoint) ?? []];

    /// <summary>Returns the addresses of all nodes; none without a cluster.</summary>
    public static IEnumerable<string> ListAll(IClusterCoordinator? coordinator) => FindServers(coordinator).Select(Of);

    /// <summary>Returns the address without a path, such as <c>http://node1:5000</c>.</summary>
    public static string Of(ClusterMember member) =>
        Uri.TryCreate(
            member.Metadata.GetValueOrDefault(ClusterMember.PublicAddressKey), UriKind.Absolute, out Uri? address)
            ? address.GetLeftPart(UriPartial.Authority)
            : member.Endpoint;
}
