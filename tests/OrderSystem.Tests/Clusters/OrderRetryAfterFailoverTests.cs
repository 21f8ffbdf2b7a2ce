using System.Net;
using System.Text.Json;
using Catga.TestKit.Waiting;
using OrderSystem.Tests.Probing;

namespace OrderSystem.Tests.Clusters;

[Trait("Kind", "RealTime")]
public sealed class OrderRetryAfterFailoverTests
{
    // InFlightCommandFailoverTests checks the same more quickly, so this runs only in eng/faults.
    [Theory(Explicit = true)]
    [InlineData(ExecutionProbe.StoppedCustomer, 2)]
    [InlineData(BeforeResponseProbe.StoppedCustomer, 1)]
    public async Task An_order_whose_leader_is_killed_while_handling_it_is_confirmed_by_the_next_leader_and_exists_once(
        string customer, int executions)
    {
        await using OrderCluster cluster = await OrderCluster.StartForFailoverAsync();
        OrderNode leader = await cluster.LeaderAsync();
        OrderNode asked = cluster.Beside(leader)[0];
        Task<CommandResponse> order = asked.OrderAsync(customer);
        await Poll.UntilAsync("the order is under way", () =>
            order.IsCompleted || cluster.Probe.StoppedOrders.Read() is [[_, _]]);
        Assert.Equal([customer, leader.Name], Assert.Single(cluster.Probe.StoppedOrders.Read()));

        await leader.KillAsync();
        CommandResponse reply = await order;

        // A committed order is not executed again, because the retry finds its reply in the log.
        Assert.True(reply.Status == HttpStatusCode.Created, $"{reply}");
        OrderNode next = await cluster.LeaderAsync();
        Assert.Equal(next.Name, reply.HandledBy);
        string[] nodes = [.. cluster.Probe.Executions.Read().Select(line => line[1])];
        Assert.Equal(new[] { leader.Name, next.Name }.Take(executions), nodes);
        Assert.Single(cluster.Probe.Executions.Read().DistinctBy(line => line[0]));
        foreach (OrderNode node in cluster.Beside(leader))
        {
            using JsonDocument list = JsonDocument.Parse(await node.GetAsync($"/orders?customer={customer}"));
            JsonElement stored = Assert.Single(list.RootElement.EnumerateArray());
            Assert.Equal(reply.Body.GetProperty("id").GetString(), stored.GetProperty("id").GetString());
        }
    }
}
