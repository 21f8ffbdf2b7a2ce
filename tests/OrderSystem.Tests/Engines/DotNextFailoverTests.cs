using Catga.TestKit.Waiting;
using OrderSystem.Tests.Clusters;
using OrderSystem.Tests.Clusters.Chaos;
using OrderSystem.Tests.Shop;

namespace OrderSystem.Tests.Engines;

[Trait("Kind", "RealTime")]
[Trait("Suite", "Full")]
public sealed class DotNextFailoverTests
{
    private const int Clients = 8;
    private static readonly int Orders = Rounds.Of(brief: 100, extended: 2_000);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly OrderingClients _clients = new();

    private int Confirmed => _clients.Orders.Count(order => order.Verdict == Verdict.Done);

    [Fact]
    public async Task Each_confirmed_order_exists_once_in_PostgreSQL_after_kills_of_the_leader_and_of_all_nodes()
    {
        await using ShopDatabase database = new();
        await database.StartAsync();
        await using OrderCluster cluster = await OrderCluster.StartAsync(
            isPersistent: true,
            new Dictionary<string, string>
            {
                [ShopDatabase.Variable] = database.Connection,
                ["Cluster__ElectionTimeout"] = "00:00:02", // The machine may be busy.
            },
            engine: "dotnext");
        ChaosReport report = new();

        Task kills = KillAsync(cluster);
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            Random random = new(number);
            using Caller caller = new(cluster.Nodes, random, report);
            while (!kills.IsCompleted)
                await _clients.OrderAsync(caller, $"customer-{number}", random);
        }).Append(kills));

        OrderNode leader = await cluster.LeaderAsync();
        IReadOnlyList<OrderReply> stored = await ShopAudit.CheckOrdersAsync(leader, _clients.Orders);
        await ShopAudit.CheckStatisticsAsync(leader, stored, countsPublished: false);
        TestContext.Current.TestOutputHelper!.WriteLine($"{Confirmed} orders confirmed, {stored.Count} stored; {report}");
    }

    // The clients keep ordering, so each kill interrupts some orders.
    private async Task KillAsync(OrderCluster cluster)
    {
        await AwaitOrdersAsync();
        await (await cluster.LeaderAsync()).KillAsync();
        await AwaitOrdersAsync();
        await cluster.StartAllAsync();
        await AwaitOrdersAsync();
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        await cluster.StartAllAsync();
        await AwaitOrdersAsync();
    }

    private Task AwaitOrdersAsync()
    {
        int target = Confirmed + (Orders / 4);
        return Poll.UntilAsync($"{target} orders are confirmed", () => Confirmed >= target, Patience);
    }
}
