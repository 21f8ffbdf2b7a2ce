using System.Net;
using System.Text.Json;
using Catga.TestKit.Waiting;

namespace OrderSystem.Tests.Clusters;

[Trait("Kind", "RealTime")]
[Trait("Suite", "Soak")]
public sealed class FailoverDurabilityTests
{
    private const string Key = "the customer's own key";
    private static readonly Dictionary<string, string> Headers = new() { ["Idempotency-Key"] = Key };

    // InFlightCommandFailoverTests and ChaosTests check the same more quickly, so this runs only in eng/faults --soak.
    [Fact(Explicit = true)]
    public async Task Orders_their_replies_and_the_statistics_are_unchanged_after_a_change_of_leader()
    {
        await using OrderCluster cluster = await OrderCluster.StartForFailoverAsync();
        OrderNode leader = await cluster.LeaderAsync();
        OrderNode[] others = cluster.Beside(leader);
        CommandResponse placed = await others[0].OrderAsync("c1", Headers);
        Assert.Equal(HttpStatusCode.Created, placed.Status);
        string id = placed.Body.GetProperty("id").GetString()!;
        Assert.Equal(HttpStatusCode.OK, (await others[1].PostAsync($"/orders/{id}/pay")).Status);
        await Poll.UntilAsync("the outbox is empty", async () =>
            (await leader.GetAsync("/outbox")).Contains("\"pending\":0", StringComparison.Ordinal));
        string statistics = await leader.GetAsync("/stats");

        await leader.KillAsync();
        await cluster.LeaderAsync();

        foreach (OrderNode node in others)
        {
            CommandResponse again = await node.OrderAsync("c1", Headers);
            Assert.Equal(HttpStatusCode.Created, again.Status);
            Assert.Equal(placed.Body.GetRawText(), again.Body.GetRawText());
            Assert.Contains("\"paid\"", await node.GetAsync($"/orders/{id}"), StringComparison.Ordinal);
            using JsonDocument list = JsonDocument.Parse(await node.GetAsync("/orders?customer=c1"));
            Assert.Equal(1, list.RootElement.GetArrayLength());
            Assert.Equal(statistics, await node.GetAsync("/stats"));
        }

        Assert.Single(cluster.Probe.Executions.Read());
    }
}
