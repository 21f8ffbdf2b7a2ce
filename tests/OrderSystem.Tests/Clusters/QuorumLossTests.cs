using System.Net;
using System.Text.Json.Nodes;
using Catga.TestKit.Waiting;

namespace OrderSystem.Tests.Clusters;

[Trait("Kind", "RealTime")]
[Trait("Suite", "Soak")]
public sealed class QuorumLossTests
{
    // How long a request waits for a leader. The default is 10 seconds.
    private static readonly Dictionary<string, string> Settings = new()
    {
        ["Cluster__Forwarding__Timeout"] = "00:00:05",
    };

    // Catga.Cluster.Tests checks the same in one process, so this test runs only in eng/faults --soak.
    [Fact(Explicit = true)]
    public async Task One_node_of_three_rejects_commands_and_reports_why_until_another_returns()
    {
        await using OrderCluster cluster = await OrderCluster.StartAsync(isPersistent: true, Settings);
        OrderNode leader = await cluster.LeaderAsync();
        OrderNode alone = cluster.Beside(leader)[0];
        OrderNode returning = cluster.Beside(leader)[1];

        await Task.WhenAll(leader.KillAsync(), returning.KillAsync());
        await ItKnowsThatThereIsNoneAsync(alone);
        await CommandsAreRefusedAsync(alone);
        await ItsHealthIsTheGuidesAsync(alone);

        returning.Launch();
        await cluster.LeaderAsync();
        CommandResponse reply = await alone.OrderAsync("afterwards");
        Assert.Equal(HttpStatusCode.Created, reply.Status);
        await Poll.UntilAsync(
            "the node is healthy again",
            async () => (await alone.GetAsync("/health")).Contains("\"Healthy\"", StringComparison.Ordinal));

        // A rejected command was not executed later either.
        string[][] executions = cluster.Probe.Executions.Read();
        Assert.All(executions, execution => Assert.Equal("afterwards", execution[3]));
        Assert.Equal(executions[^1][1], reply.HandledBy);
    }

    private static async Task ItKnowsThatThereIsNoneAsync(OrderNode alone)
    {
        await Poll.UntilAsync(
            "the node that is left has noticed", async () => await alone.ClusterAsync() is { Leader: null });
        ClusterStatusResponse seen = (await alone.ClusterAsync())!;
        Assert.Equal(alone.Name, seen.NodeId);
        Assert.Null(seen.LeaderEndpoint);
        Assert.Contains(seen.Role, new[] { "follower", "candidate" });
        Assert.Equal(3, seen.Members.Count);
    }

    private static async Task CommandsAreRefusedAsync(OrderNode alone)
    {
        Task<string> reading = alone.GetAsync("/orders?customer=meanwhile");
        CommandResponse refused = await alone.OrderAsync("meanwhile");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.Status);
        Assert.Equal("catga.no_leader", refused.Code);
        Assert.True(refused.HasRetryAfter);

        Assert.Contains("catga.no_leader", await reading, StringComparison.Ordinal);
    }

    private static async Task ItsHealthIsTheGuidesAsync(OrderNode alone)
    {
        JsonNode expected = JsonNode.Parse($$"""
            {
              "status": "Unhealthy",
              "description": "No leader elected in cluster",
              "data": { "NodeId": "{{alone.Name}}", "IsLeader": false, "LeaderEndpoint": "none" }
            }
            """)!;

        JsonNode health = JsonNode.Parse(await alone.GetAsync("/health"))!;

        Assert.Equal("Unhealthy", (string?)health["status"]);
        Assert.True(JsonNode.DeepEquals(expected, health["results"]?["cluster"]), health.ToJsonString());
    }
}
