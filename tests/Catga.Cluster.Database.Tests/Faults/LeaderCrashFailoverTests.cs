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
/// times of docs/performance.md. <see cref="QuickTakeoverCrashDetectionTests"/> checks the rules faster, in one process.
/// </summary>
[Trait("Kind", "RealTime")]
public sealed class LeaderCrashFailoverTests(DatabaseServersFixture servers, EtcdServer etcd)
{
    /// <summary>The limit for a failover that waits for the lease of ten seconds, but not for a second one.</summary>
    internal static readonly TimeSpan AfterALease = TimeSpan.FromSeconds(16);

    internal static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(3);

    internal static readonly TimeSpan WithoutALease = TimeSpan.FromSeconds(6);

    [Fact(Explicit = true)]
    public Task Commands_and_events_continue_in_a_service_on_PostgreSQL() => KillAsync(Setup.Service, DatabaseConnectionKind.Postgres);

    [Fact(Explicit = true)]
    public Task Commands_and_events_continue_in_a_service_on_MariaDB() => KillAsync(Setup.Service, DatabaseConnectionKind.MariaDb);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_continue_in_a_service_behind_PgBouncer() => KillAsync(Setup.Service, DatabaseConnectionKind.TransactionPool);

    [Fact(Explicit = true)]
    public Task Commands_and_events_continue_with_the_individual_calls() => KillAsync(Setup.Database, DatabaseConnectionKind.Postgres);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_continue_with_Raft() => KillAsync(Setup.Raft, DatabaseConnectionKind.Postgres);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_continue_with_etcd() => KillAsync(Setup.Etcd, DatabaseConnectionKind.Postgres);

    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public Task Commands_and_events_resume_sooner_with_etcd_and_a_short_lease() => KillAsync(Setup.Etcd, DatabaseConnectionKind.Postgres, ShortLease);

    /// <summary>Kills one leader after the other, and starts it again when the others work.</summary>
    internal static async Task KillAsync(ReplicaProcessCluster replicas, TimeSpan limit, string name)
    {
        (RoundDurationRecorder commands, RoundDurationRecorder events, RoundDurationRecorder jobs, RoundDurationRecorder whole) = (new(), new(), new(), new());
        for (int round = 0; round < IterationCount.Of(brief: 2, extended: 5, soak: 30); round++)
        {
            await replicas.LeaderAsync();
            await replicas.RunAWhileAsync();
            LedgerNodeProcess leader = await replicas.LeaderAsync();
            LedgerNodeProcess[] others = [.. replicas.Nodes.Where(node => node != leader)];
            long? jobToken = await FindJobTokenAsync(replicas);

            long killed = Stopwatch.GetTimestamp();
            await leader.KillAsync();

            // One of the two has to forward its command.
            string[] sales = await Task.WhenAll(others.Select(replicas.SellOnAsync));
            commands.AddSince(killed);
            await ReplicaProcessCluster.PublisherAsync(sales[0], others);
            events.AddSince(killed);
            if (jobToken is not null)
            {
                await Poll.UntilAsync("another node runs the jobs", async () => await FindJobTokenAsync(replicas) > jobToken);
                jobs.AddSince(killed);
            }

            whole.AddSince(killed);
            await ReplicaProcessCluster.ReturnAsync(leader);
        }

        TestContext.Current.SendDiagnosticMessage(
            "{0}: a forwarded command after {1}; its event after {2}; the lease of the jobs after {3}", name, commands, events, jobs);
        whole.AssertAllWithin(limit, $"{name}: the failover");
    }

    /// <summary>Returns the token of the jobs lease; null with the individual calls, whose leader takes none.</summary>
    private static Task<long?> FindJobTokenAsync(ReplicaProcessCluster replicas) => replicas.ReadAsync(
        database => FenceTable.FindAsync(database, FenceName.Jobs, TestContext.Current.CancellationToken));

    private async Task KillAsync(Setup setup, DatabaseConnectionKind route, TimeSpan? lease = null)
    {
        string direct = ReplicaProcessCluster.NewDatabase(servers, route);
        await using PgBouncerConnectionFixture pooler = await PgBouncerConnectionFixture.StartAsync(route, direct);
        Dictionary<string, string> settings = new()
        {
            ["Database"] = pooler.Connection,
            ["EtcdAddress"] = setup == Setup.Etcd ? $"{etcd.Address}" : "",
            ["ClusterName"] = $"{Guid.NewGuid():N}",
        };
        if (lease is not null)
            settings["Cluster__Lease"] = $"{lease}";
        await using ReplicaProcessCluster replicas = new(setup, count: 3, direct, settings);
        await replicas.StartAsync();

        TimeSpan limit = setup is Setup.Service or Setup.Raft || lease is not null ? WithoutALease : AfterALease;
        await KillAsync(replicas, limit, $"{setup} on {route} {lease}".TrimEnd());

        Assert.True(await replicas.JudgeAsync() > 1);
    }
}
