using System.Diagnostics;
using Catga.Cluster.Database.Tests.Ledgers;
using Catga.Cluster.Database.Tests.Sales;
using Catga.Cluster.Database.Tests.Servers;
using Catga.EntityFrameworkCore.Tables;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using ReplicaNode;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>
/// Three replicas under load, with the default settings, whose leaders are killed with kill -9. The tests print the
/// times of docs/performance.md. <see cref="QuickTakeoverTests"/> checks the rules faster, in one process.
/// </summary>
[Trait("Kind", "RealTime")]
public sealed class LeaderCrashFailoverTests(TestServers servers, EtcdServer etcd)
{
    /// <summary>The limit for a failover that waits for the lease of ten seconds, but not for a second one.</summary>
    internal static readonly TimeSpan AfterALease = TimeSpan.FromSeconds(16);

    internal static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(3);

    internal static readonly TimeSpan WithoutALease = TimeSpan.FromSeconds(6);

    [Fact(Explicit = true)]
    public Task Commands_and_events_continue_in_a_service_on_PostgreSQL() => KillAsync(Setup.Service, DatabaseRoute.Postgres);

    [Fact(Explicit = true)]
    public Task Commands_and_events_continue_in_a_service_on_MariaDB() => KillAsync(Setup.Service, DatabaseRoute.MariaDb);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_continue_in_a_service_behind_PgBouncer() => KillAsync(Setup.Service, DatabaseRoute.TransactionPool);

    [Fact(Explicit = true)]
    public Task Commands_and_events_continue_with_the_individual_calls() => KillAsync(Setup.Database, DatabaseRoute.Postgres);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_continue_with_Raft() => KillAsync(Setup.Raft, DatabaseRoute.Postgres);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_continue_with_etcd() => KillAsync(Setup.Etcd, DatabaseRoute.Postgres);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_resume_sooner_with_etcd_and_a_short_lease() => KillAsync(Setup.Etcd, DatabaseRoute.Postgres, ShortLease);

    /// <summary>Kills one leader after the other, and starts it again when the others work.</summary>
    internal static async Task KillAsync(SaleReplicas replicas, TimeSpan limit, string name)
    {
        (RoundDurations commands, RoundDurations events, RoundDurations jobs, RoundDurations whole) = (new(), new(), new(), new());
        for (int round = 0; round < Rounds.Of(brief: 2, extended: 5, soak: 30); round++)
        {
            await replicas.LeaderAsync();
            await replicas.RunAWhileAsync();
            LedgerProcess leader = await replicas.LeaderAsync();
            LedgerProcess[] others = [.. replicas.Nodes.Where(node => node != leader)];
            long? jobToken = await FindJobTokenAsync(replicas);

            long killed = Stopwatch.GetTimestamp();
            await leader.KillAsync();

            // One of the two has to forward its command.
            string[] sales = await Task.WhenAll(others.Select(replicas.SellOnAsync));
            commands.AddSince(killed);
            await SaleReplicas.PublisherAsync(sales[0], others);
            events.AddSince(killed);
            if (jobToken is not null)
            {
                await Poll.UntilAsync("another node runs the jobs", async () => await FindJobTokenAsync(replicas) > jobToken);
                jobs.AddSince(killed);
            }

            whole.AddSince(killed);
            await SaleReplicas.ReturnAsync(leader);
        }

        TestContext.Current.SendDiagnosticMessage(
            "{0}: a forwarded command after {1}; its event after {2}; the lease of the jobs after {3}", name, commands, events, jobs);
        whole.AssertAllWithin(limit, $"{name}: the failover");
    }

    /// <summary>Returns the token of the jobs lease; null with the individual calls, whose leader takes none.</summary>
    private static Task<long?> FindJobTokenAsync(SaleReplicas replicas) => replicas.ReadAsync(
        database => FenceTable.FindAsync(database, FenceName.Jobs, TestContext.Current.CancellationToken));

    private async Task KillAsync(Setup setup, DatabaseRoute route, TimeSpan? lease = null)
    {
        string direct = SaleReplicas.NewDatabase(servers, route);
        await using Pooler pooler = await Pooler.StartAsync(route, direct);
        Dictionary<string, string> settings = new()
        {
            ["Database"] = pooler.Connection,
            ["EtcdAddress"] = setup == Setup.Etcd ? $"{etcd.Address}" : "",
            ["ClusterName"] = $"{Guid.NewGuid():N}",
        };
        if (lease is not null)
            settings["Cluster__Lease"] = $"{lease}";
        await using SaleReplicas replicas = new(setup, count: 3, direct, settings);
        await replicas.StartAsync();

        TimeSpan limit = setup is Setup.Service or Setup.Raft || lease is not null ? WithoutALease : AfterALease;
        await KillAsync(replicas, limit, $"{setup} on {route} {lease}".TrimEnd());

        Assert.True(await replicas.JudgeAsync() > 1);
    }
}
