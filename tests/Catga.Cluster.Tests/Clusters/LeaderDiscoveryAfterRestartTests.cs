using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;

namespace Catga.Cluster.Tests.Clusters;

[Trait("Kind", "Elections")]
public sealed class LeaderDiscoveryAfterRestartTests : IDisposable
{
    private readonly string _state = Directory.CreateTempSubdirectory("catga-returning-").FullName;

    [Fact]
    public async Task A_restarted_node_knows_the_leader_when_its_startup_completes()
    {
        string[] endpoints = FreePortFinder.Endpoints(3);
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(endpoints, KeepState);
        await cluster.LeaderAsync();
        await cluster.StopAsync(cluster.Nodes[0]);
        await cluster.LeaderAsync();

        WebApplication returned = await cluster.AddAsync(endpoints[0], endpoints, KeepState);

        Assert.False(InProcessRaftCluster.CoordinatorOf(returned).Status.IsStarting);
    }

    public void Dispose() => TemporaryFolder.Delete(_state);

    private void KeepState(WebApplicationBuilder builder) =>
        builder.Configuration["Cluster:PersistentStatePath"] = _state;
}
