using System.Collections.Concurrent;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using OrderSystem.Tests.Probing;

namespace OrderSystem.Tests.Clusters;

[Trait("Kind", "RealTime")]
[Trait("Suite", "Soak")]
public sealed class RedirectAndNodeMessagingTests
{
    private const int Messages = 200;
    private const int AnsweredBefore = 60;
    private const int Clients = 16;

    // LeaderRedirectTests checks the same more quickly, so this runs only in eng/faults --soak.
    [Fact(Explicit = true)]
    public async Task Curl_follows_redirects_to_the_public_address_of_the_leader_until_there_is_none()
    {
        await using OrderCluster cluster = await OrderCluster.StartForFailoverAsync();
        OrderNode leader = await cluster.LeaderAsync();

        foreach (OrderNode node in cluster.Nodes)
        {
            string asked = node == leader ? node.Endpoint : leader.Endpoint.Replace("localhost", "127.0.0.1");
            ExternalCommandResult curl = await CurlAsync(node, $"by-{node.Name}", "-fL", "-w", " %{url_effective}");
            Assert.Equal($"{leader.Name} {asked}{NodeMessagingEndpoint.LedPath}/by-{node.Name}", curl.Output);
        }

        OrderNode alone = cluster.Beside(leader)[0];
        await Task.WhenAll(cluster.Beside(alone).Select(node => node.KillAsync()));
        await Poll.UntilAsync(
            "the last node knows no leader", async () => await alone.ClusterAsync() is { Leader: null });
        ExternalCommandResult refused = await CurlAsync(alone, "too-late", "-L", "-i");

        Assert.StartsWith("HTTP/1.1 503", refused.Output, StringComparison.Ordinal);
        Assert.Contains("Retry-After: 1", refused.Output, StringComparison.Ordinal);
        Assert.Equal(
            cluster.Nodes.Select(node => $"by-{node.Name} {leader.Name}"),
            cluster.Probe.Visits.Read().Select(line => string.Join(' ', line)));
    }

    // ClusterMessengerTests checks the same more quickly, so this runs only in eng/faults --soak.
    [Fact(Explicit = true)]
    public async Task The_responses_to_200_messages_are_accurate_when_their_leader_is_killed()
    {
        await using OrderCluster cluster = await OrderCluster.StartForFailoverAsync();
        OrderNode leader = await cluster.LeaderAsync();
        ConcurrentDictionary<string, CommandResponse> replies = [];

        await SendAsync(cluster.Beside(leader), replies, leader);

        ILookup<string, string> visits = cluster.Probe.Visits.Read().ToLookup(line => line[0], line => line[1]);
        (string Message, string Node, string Outcome)[] answers =
        [
            .. from reply in replies
               from answer in reply.Value.Body.EnumerateObject()
               select (reply.Key, answer.Name, answer.Value.GetString()!),
        ];
        TestContext.Current.TestOutputHelper!.WriteLine(string.Join(", ", answers.CountBy(answer => answer.Outcome)));
        Assert.Equal(Messages, replies.Count);
        Assert.All(answers, answer =>
        {
            int count = visits[answer.Message].Count(node => answer.Node == "nobody" || node == answer.Node);
            int most = answer.Outcome == "NotExecuted" ? 0 : 1;
            Assert.InRange(count, answer.Outcome == "Executed" ? 1 : 0, most);
        });
        Assert.All(visits, visit => Assert.Equal(visit.Distinct().Count(), visit.Count()));
    }

    // The client that gets a specific response kills the leader, while the other clients' messages are in flight.
    private static Task SendAsync(OrderNode[] nodes, ConcurrentDictionary<string, CommandResponse> replies, OrderNode leader)
    {
        int answers = 0;
        string[] receivers = ["all", "leader", leader.Name, nodes[0].Name];
        return Parallel.ForAsync(
            0,
            Messages,
            new ParallelOptions { MaxDegreeOfParallelism = Clients },
            async (number, _) =>
            {
                OrderNode sender = nodes[number / receivers.Length % nodes.Length];
                replies[$"m{number}"] =
                    await sender.PostAsync($"{NodeMessagingEndpoint.Path}/m{number}/{receivers[number % receivers.Length]}");
                if (Interlocked.Increment(ref answers) == AnsweredBefore)
                    await leader.KillAsync();
            });
    }

    private static Task<ExternalCommandResult> CurlAsync(OrderNode node, string name, params string[] options) =>
        ExternalCommandResult.ToEndAsync(
            "curl", ["-sS", .. options, "--data", "{}", $"{node.Endpoint}{NodeMessagingEndpoint.LedPath}/{name}"]);
}
