using System.Collections.Concurrent;
using Catga.Raft.Tests.Processes.Harness;

namespace Catga.Raft.Tests.Processes.Oracle;

/// <summary>Records every write and its response, and checks them against the final state of the nodes.</summary>
internal sealed class WriteHistoryChecker
{
    private readonly ConcurrentQueue<ClientWrite> _writes = new();
    private long _highestAcknowledged;

    public IEnumerable<ClientWrite> Writes => _writes;

    public IEnumerable<ClientWrite> Acknowledged => Of(WriteOutcome.Acknowledged);

    /// <summary>The highest value acknowledged so far. A read that starts now must not return less.</summary>
    public long HighestAcknowledged => Interlocked.Read(ref _highestAcknowledged);

    public void Add(ClientWrite write)
    {
        _writes.Enqueue(write);
        for (long known = HighestAcknowledged; write.Value > known;)
        {
            long before = Interlocked.CompareExchange(ref _highestAcknowledged, write.Value, known);
            known = before == known ? write.Value : before;
        }
    }

    public override string ToString() =>
        $"{Acknowledged.Count()} acknowledged, {Of(WriteOutcome.Refused).Count()} refused, "
        + $"{Of(WriteOutcome.Unknown).Count()} unknown";

    /// <summary>
    /// Waits until all running nodes have applied the same writes, then checks them. An acknowledged write exists once,
    /// at its index. A rejected write doesn't exist, and one with an unknown outcome exists at most once. In each term,
    /// only one leader acknowledged writes.
    /// </summary>
    public async Task ProveAsync(MultiProcessRaftCluster cluster)
    {
        await cluster.DrainAsync();
        List<IReadOnlyList<AppliedWrite>> nodes = [];
        foreach (ClusterNode node in cluster.Running)
            nodes.Add(await node.Client.OperationsAsync());

        Prove(nodes[0]);
        foreach (IReadOnlyList<AppliedWrite> other in nodes.Skip(1))
            Assert.Equal(nodes[0], other);
    }

    /// <summary>Checks the responses against the writes that one node has applied.</summary>
    public void Prove(IReadOnlyList<AppliedWrite> applied)
    {
        Dictionary<string, long> places = new(StringComparer.Ordinal);
        foreach (AppliedWrite each in applied)
            Assert.True(places.TryAdd(each.Id, each.Index), $"{each.Id} was applied twice.");

        string[] lost = [.. Acknowledged.Where(write => !places.ContainsKey(write.Id)).Select(write => $"{write}")];
        Assert.True(lost.Length == 0, $"{lost.Length} acknowledged writes are gone: {string.Join("; ", lost.Take(5))}");
        Assert.All(Acknowledged, write => Assert.Equal(write.Index, places[write.Id]));
        Assert.DoesNotContain(Of(WriteOutcome.Refused), write => places.ContainsKey(write.Id));
        Assert.All(
            Acknowledged.GroupBy(write => write.Term),
            term => Assert.Single(term.Select(write => write.Node).Distinct()));
    }

    private IEnumerable<ClientWrite> Of(WriteOutcome outcome) => _writes.Where(write => write.Outcome == outcome);
}
