using System.Diagnostics;
using Catga.Cluster.Database.Tests.Sales;
using Catga.Cluster.Database.Tests.Servers;
using Catga.EntityFrameworkCore.Tables;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;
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

    internal static readonly TimeSpan WithoutALease = TimeSpan.FromSeconds(6);

    // A scenario of CI asserts no duration.
    [Fact]
    [Trait("Suite", "Scenario")]
    public Task Commands_and_events_continue_in_a_service_on_PostgreSQL() => KillAsync(Setup.Service, DatabaseConnectionKind.Postgres, TimeSpan.MaxValue);

    [Fact]
    [Trait("Suite", "MariaDb")]
    public Task Commands_and_events_continue_in_a_service_on_MariaDB() => KillAsync(Setup.Service, DatabaseConnectionKind.MariaDb, WithoutALease);

    [Fact]
    [Trait("Suite", "Benchmark")]
    public Task Commands_and_events_continue_with_Raft() => KillAsync(Setup.Raft, DatabaseConnectionKind.Postgres, WithoutALease);

    [Fact]
    public Task Commands_and_events_continue_with_etcd() => KillAsync(Setup.Etcd, DatabaseConnectionKind.Postgres, AfterALease);

    /// <summary>Kills one leader after the other, and starts it again when the others work.</summary>
    internal static async Task KillAsync(ReplicaProcessCluster replicas, TimeSpan limit, string name)
    {
        (RoundDurationRecorder commands, RoundDurationRecorder events, RoundDurationRecorder jobs, RoundDurationRecorder whole) = (new(), new(), new(), new());
        for (int round = 0; round < IterationCount.Of(1, benchmark: 30); round++)
        {
            await replicas.LeaderAsync();
            await replicas.RunAWhileAsync();
            NodeProcess leader = await replicas.LeaderAsync();
            NodeProcess[] others = [.. replicas.Nodes.Where(node => node != leader)];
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

    private async Task KillAsync(Setup setup, DatabaseConnectionKind route, TimeSpan limit)
    {
        string direct = ReplicaProcessCluster.NewDatabase(servers, route);
        await using PgBouncerConnectionFixture pooler = await PgBouncerConnectionFixture.StartAsync(route, direct);
        Dictionary<string, string> settings = new()
        {
            ["Database"] = pooler.Connection,
            ["EtcdAddress"] = setup == Setup.Etcd ? $"{etcd.Address}" : "",
            ["ClusterName"] = $"{Guid.NewGuid():N}",
        };
        await using ReplicaProcessCluster replicas = new(setup, count: 3, direct, settings);
        await replicas.StartAsync();

        await KillAsync(replicas, limit, $"{setup} on {route}");

        Assert.True(await replicas.JudgeAsync() > 1);
    }
}
