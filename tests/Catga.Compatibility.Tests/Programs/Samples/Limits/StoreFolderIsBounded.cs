// 3.6 MB that are rewritten many times need at most 200 MB of disk on each node. The long suite has 25,000 writes, with
// and without restarts, on one node and on three.
// Uses: Nodes
using Catga.Store;

int writes = Catga.TestKit.Waiting.IterationCount.Of(brief: 3_000, extended: 25_000);
string value = new('a', 100_000);
(int Nodes, int Starts)[] cases = writes > 3_000 ? [(1, 5), (1, 1), (3, 5), (3, 1)] : [(1, 3)];
foreach ((int count, int starts) in cases)
{
    string[] addresses = NewAddresses(count);
    string[] folders = Array.ConvertAll(addresses, _ => NewFolder());
    long largest = 0;
    foreach (int[] part in Enumerable.Range(0, writes).Chunk(writes / starts))
    {
        WebApplication[] nodes = await Task.WhenAll(addresses.Zip(folders, (address, folder) => LaunchAsync(folder, address, count > 1 ? addresses : [])));
        await nodes[0].VisitAsync();
        WebApplication leader = Array.Find(nodes, node => node.Cluster().IsLeader) ?? nodes[0];
        foreach (int[] some in part.Chunk(20))
        {
            await Task.WhenAll(some.Select(index => InScopeAsync(
                leader, async (ISender sender) => (await sender.SendAsync(new Rewrite(index % 36, value))).GetValueOrThrow())));
            largest = long.Max(largest, folders.Max(SizeOf));
        }

        await StopAsync(nodes);
    }

    TestContext.Current.TestOutputHelper!.WriteLine($"{count} nodes, {starts} starts: {largest / 1_000_000} MB");
    Assert.InRange(largest, 3_600_000, 200_000_000);
}

// A node can delete a file at any time.
static long SizeOf(string folder) =>
    new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0);

record Rewrite(int Key, string Value) : ICommand;

class RewriteHandler(IStoreTransaction store) : IRequestHandler<Rewrite>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Rewrite command, CancellationToken cancellationToken)
    {
        store.Put($"values/{command.Key}", command.Value);
        return Unit.Value;
    }
}
