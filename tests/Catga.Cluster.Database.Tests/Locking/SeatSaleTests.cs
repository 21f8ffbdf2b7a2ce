using Catga.Cluster.Database.Tests.Sales;
using Catga.Cluster.Database.Tests.Servers;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using ReplicaNode;

namespace Catga.Cluster.Database.Tests.Locking;

/// <summary>Three processes sell seats under the leader's lock, with the default settings.</summary>
[Trait("Kind", "RealTime")]
public sealed class SeatSaleTests(DatabaseServersFixture servers)
{
    private const int Seats = 1_000;

    [Theory]
    [InlineData(Setup.Service)]
    [InlineData(Setup.DotNext)]
    public async Task No_seat_is_sold_twice_through_a_kill_and_a_pause_of_the_leader(Setup setup)
    {
        await using ReplicaProcessCluster replicas = new(setup, 3, ReplicaProcessCluster.NewDatabase(servers, DatabaseConnectionKind.Postgres));
        await replicas.StartAsync(hasClients: false);
        int sold = 0;

        // Each seat has a buyer on every node.
        Task selling = Parallel.ForAsync(0, Seats, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (seat, _) =>
        {
            await Task.WhenAll(Enumerable.Range(0, 3).Select(first => BuyAsync(replicas, seat, first)));
            Interlocked.Increment(ref sold);
        });
        await Poll.UntilAsync(() => Volatile.Read(ref sold) > Seats / 4);
        NodeProcess killed = await replicas.LeaderAsync();
        await killed.KillAsync();
        await ReplicaProcessCluster.ReturnAsync(killed);
        await Poll.UntilAsync(() => Volatile.Read(ref sold) > Seats / 2);
        NodeProcess paused = await replicas.LeaderAsync();
        paused.Pause();
        await replicas.LeaderAsync(except: paused);
        await Poll.LastAsync(TimeSpan.FromSeconds(6));
        paused.Resume();
        await selling.InTimeAsync();

        string[] sales = await replicas.ReadAsync(database => database.Sales.Select(sale => sale.Text).ToArrayAsync());
        Assert.Equal((Seats, Seats), (sales.Length, sales.Distinct().Count()));
    }

    private static Task BuyAsync(ReplicaProcessCluster replicas, int seat, int node) => Poll.UntilAsync(
        $"seat {seat} is sold",
        async () => replicas.Nodes[node++ % 3] is { IsPaused: false } next && await next.PostAsync($"/seats/{seat}"));
}
