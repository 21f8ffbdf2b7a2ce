using System.Net;
using Catga.TestKit.Waiting;

namespace Catga.Engines.Tests.DotNext.Processes;

[Trait("Kind", "RealTime")]
public sealed class ReplicatedStateTests
{
    [Fact]
    public async Task The_example_keeps_its_parcels_through_a_kill_of_its_leader_and_a_restart_of_all_nodes()
    {
        await using ExampleProcessCluster cluster = await ExampleProcessCluster.StartAsync();
        string[] parcels = [.. Enumerable.Range(1000, 250).Select(number => $"p{number}")];
        ExampleNodeProcess first = await cluster.LeaderAsync();
        await RegisterAsync(cluster.Nodes, parcels[..130]);

        await first.KillAsync();
        ExampleNodeProcess second = await cluster.LeaderAsync(except: first);
        Assert.Equal(parcels[..130], await Poll.UntilAsync("the parcels are listed", second.ListParcelsAsync));
        await RegisterAsync([.. cluster.Nodes.Except([first])], parcels[130..]);
        foreach (ExampleNodeProcess node in cluster.Nodes.Except([first]))
            await node.TerminateAsync();
        foreach (ExampleNodeProcess node in cluster.Nodes)
            node.Start();

        Assert.Equal(parcels, await Poll.UntilAsync("the parcels are listed", (await cluster.LeaderAsync()).ListParcelsAsync));
    }

    private static async Task RegisterAsync(IReadOnlyList<ExampleNodeProcess> nodes, string[] parcels)
    {
        foreach ((int index, string parcel) in parcels.Index())
            Assert.Equal(HttpStatusCode.OK, await nodes[index % nodes.Count].SendAsync($"/parcels/{parcel}"));
    }
}
