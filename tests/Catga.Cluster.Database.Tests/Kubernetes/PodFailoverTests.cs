using System.Diagnostics;
using Catga.Cluster.Database.Tests.Faults;
using Catga.Cluster.Database.Tests.Sales;
using Catga.Cluster.Database.Tests.Servers;
using Catga.TestKit.Databases;
using Catga.TestKit.Engines;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using ReplicaNode;

namespace Catga.Cluster.Database.Tests.Kubernetes;

/// <summary>
/// Three processes that find their service account as pods do. In each test, singleton tasks must run one after the
/// other, with increasing tokens.
/// </summary>
[Trait("Kind", "RealTime")]
public sealed class PodFailoverTests(DatabaseServersFixture servers)
{
    private const string Problem = "This pod's service account";

    [Fact]
    public Task Commands_and_events_continue_when_leaders_are_killed() => RunAsync(async (_, replicas) =>
    {
        await LeaderCrashFailoverTests.KillAsync(replicas, LeaderCrashFailoverTests.AfterALease, "Kubernetes");

        Assert.True(await replicas.JudgeAsync() > 1);
    });

    [Fact]
    public Task Commands_and_events_continue_when_leaders_are_paused() => RunAsync(async (_, replicas) =>
    {
        int rounds = IterationCount.Of(1, benchmark: 8);
        await ReplicaPauseTests.PauseAsync(replicas, rounds, hasLeader: true, LeaderCrashFailoverTests.AfterALease, "Kubernetes");

        await replicas.RunAWhileAsync();
        Assert.True(await replicas.JudgeAsync() > 1);
    });

    [Fact]
    public Task A_node_leads_after_the_server_has_restarted_and_after_it_was_unreachable_for_several_leases() => RunAsync(async (server, replicas) =>
    {
        await replicas.RunAWhileAsync();
        await server.KillAsync();
        await server.ContinueAsync();
        await replicas.RunAWhileAsync();
        long term = await replicas.TermAsync();

        await server.KillAsync();
        await Poll.LastAsync(TimeSpan.FromSeconds(IterationCount.Of(20, benchmark: 60)));
        foreach (NodeProcess node in replicas.Nodes)
            Assert.Equal(("0", null), (await node.GetAsync("/term"), await node.GetAsync("/health/ready")));
        await server.ContinueAsync();
        long ready = Stopwatch.GetTimestamp();

        Assert.True(await replicas.TermAsync() > term);
        TestContext.Current.SendDiagnosticMessage("A leader {0:0.0} s after the server was ready", Stopwatch.GetElapsedTime(ready).TotalSeconds);
        await replicas.RunAWhileAsync();
        Assert.Contains("Kubernetes is not responding at", replicas.Nodes[0].ReadLog());
        await replicas.JudgeAsync();
    });

    [Fact]
    public Task The_leader_stays_when_its_token_is_replaced_and_the_old_one_is_refused() => RunAsync(async (server, replicas) =>
    {
        await replicas.RunAWhileAsync();
        long term = await replicas.TermAsync();

        await server.ReplaceTokenAsync("second");
        await server.KubectlAsync("delete", "secret", "first");

        // The server remembers a valid token for ten seconds, and the client reads the file only once a minute.
        await Poll.LastAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(term, await replicas.TermAsync());
        await replicas.JudgeAsync();
    });

    [Fact]
    public Task A_missing_permission_is_logged_once_and_granting_it_needs_no_restart() => RunAsync(
        async (server, replicas) =>
        {
            foreach (NodeProcess node in replicas.Nodes)
            {
                await Poll.UntilAsync(
                    "the log names the right", async () => (node.ReadLog()).Contains(Problem, StringComparison.Ordinal));
            }

            await Poll.LastAsync(TimeSpan.FromSeconds(20));
            await server.AllowAsync("list", "create", "update", "delete");

            await replicas.RunAWhileAsync();
            foreach (NodeProcess node in replicas.Nodes)
            {
                Assert.Contains(
                    "This pod's service account may not update leases in the namespace shops. Bind it to a Role",
                    Assert.Single((node.ReadLog()).Split('\n'), line => line.Contains(Problem, StringComparison.Ordinal)));
            }

            await replicas.JudgeAsync();
        },
        server => server.AllowAsync("list", "create", "delete"));

    private async Task RunAsync(
        Func<KubernetesServer, ReplicaProcessCluster, Task> test, Func<KubernetesServer, Task>? before = null, TimeSpan? lease = null)
    {
        await using KubernetesServer server = await KubernetesServer.StartAsync();
        await (before?.Invoke(server) ?? Task.CompletedTask);
        Dictionary<string, string> settings = new(server.Variables);
        if (lease is not null)
            settings["Cluster__Lease"] = $"{lease}";
        await using ReplicaProcessCluster replicas = new(
            Setup.Kubernetes, count: 3, ReplicaProcessCluster.NewDatabase(servers, DatabaseConnectionKind.Postgres), settings, server.AsInPod);
        await replicas.StartAsync();
        await test(server, replicas);
    }
}
