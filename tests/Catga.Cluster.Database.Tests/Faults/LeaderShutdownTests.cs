using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.Forwarding;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Faults;

public sealed class LeaderShutdownTests(DatabaseServersFixture servers)
{
    // A rolling deployment stops the old replica as soon as the new one is ready. The clock of the leader stands still.
    [Fact]
    public async Task A_leader_hands_over_and_announces_its_stop_to_a_node_that_it_has_not_seen_yet()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Sqlite);
        await using InProcessReplicaCluster old = await InProcessReplicaCluster.StartAsync(DatabaseKind.Sqlite, connection, count: 1);
        IClusterCoordinator leader = await old.LeaderAsync();
        await old.WaitForPassesAsync();
        await using InProcessReplicaCluster added = await InProcessReplicaCluster.StartAsync(DatabaseKind.Sqlite, connection, count: 1);
        await Poll.UntilAsync("the new node is a member", () => InProcessReplicaCluster.CoordinatorOf(added.Nodes[0]).Members.Count == 2);
        string process = old.Nodes[0].Services.GetRequiredService<RequestSigner>().Number;
        Assert.Single(leader.Members);

        await old.Nodes[0].StopAsync(TestContext.Current.CancellationToken);

        Assert.Contains(old.Log, line => line.Contains("handing leadership over", StringComparison.Ordinal));
        Assert.True(added.Nodes[0].Services.GetRequiredService<StoppingPeers>().IsStopping(process));
    }
}
