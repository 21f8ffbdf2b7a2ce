using System.Text.RegularExpressions;
using Catga.Cluster.Database.Tests.Sales;
using Catga.Cluster.Database.Tests.Servers;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using ReplicaNode;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>Three replicas with an election timeout of 150 ms share the machine with four busy processes.</summary>
[Trait("Kind", "RealTime")]
[Trait("Suite", "Benchmark")]
public sealed partial class BusyMachineTests(DatabaseServersFixture servers)
{
    [GeneratedRegex(@"Singleton task .* is starting in term (?<term>\d+)", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex TaskStart { get; }

    [Theory]
    [InlineData(Setup.DotNext)]
    [InlineData(Setup.Raft)]
    public async Task A_task_restarts_only_after_an_election_and_almost_all_commands_succeed(Setup setup)
    {
        await using ReplicaProcessCluster replicas = new(
            setup,
            3,
            ReplicaProcessCluster.NewDatabase(servers, DatabaseConnectionKind.Postgres),
            new() { ["Cluster__ElectionTimeout"] = "00:00:00.150", ["Cluster__HeartbeatInterval"] = "00:00:00.050" });
        await replicas.StartAsync();
        await Poll.UntilAsync(() => replicas.Confirmed > 200);
        (int confirmed, int failed, int earlierStarts) = (replicas.Confirmed, replicas.Unconfirmed, ReadTermsOfTask().Length);
        Assert.NotEqual(0, earlierStarts);

        await using (CpuLoadGenerator.Start(4))
            await Poll.LastAsync(TimeSpan.FromMinutes(5));

        (confirmed, failed) = (replicas.Confirmed - confirmed, replicas.Unconfirmed - failed);
        string[] terms = ReadTermsOfTask();
        TestContext.Current.SendDiagnosticMessage(
            $"{setup}: {failed} of {confirmed + failed} commands failed. The task moved after {terms.Distinct().Count() - earlierStarts} elections, "
            + $"and restarted {terms.Length - terms.Distinct().Count()} times without one.");
        Assert.Distinct(terms);
        Assert.InRange(failed, 0, (confirmed + failed) / 100);

        string[] ReadTermsOfTask() =>
        [
            .. replicas.Nodes.SelectMany(node => TaskStart.Matches(node.ReadLog()))
                .Where(start => start.Value.Contains("watchman", StringComparison.OrdinalIgnoreCase)).Select(start => start.Groups["term"].Value),
        ];
    }
}
