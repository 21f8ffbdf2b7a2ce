using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Store.Commands;

namespace Catga.Cluster.Tests.Store.Commands;

[Trait("Kind", "Elections")]
public sealed class OldClusterNodeProbeTests
{
    private const string Secret = "a secret of many letters";

    [Fact(Timeout = 120_000)]
    public async Task A_node_counts_as_running_only_when_it_belongs_to_a_cluster()
    {
        string[] endpoints = FreePortFinder.Endpoints(2);
        Uri[] addresses = [.. endpoints.Select(endpoint => new Uri(endpoint))];
        await using InProcessRaftCluster cluster = new();
        await cluster.AddAsync(endpoints[0], endpoints);

        string? whileItWaits = await OldClusterNodeProbe.FindAsync(addresses, Secret);
        await cluster.AddAsync(endpoints[1], endpoints);
        await cluster.LeaderAsync();
        string? whenBothBelong = await OldClusterNodeProbe.FindAsync(addresses, Secret);

        Assert.Null(whileItWaits);
        Assert.All(endpoints, endpoint => Assert.Contains(endpoint, whenBothBelong, StringComparison.Ordinal));
    }
}
