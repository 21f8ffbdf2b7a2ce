// 3.6 MB that are rewritten many times need at most 200 MB of disk, also with restarts. The long suite has 25,000 writes.
using Catga.Service;
using Catga.Store;

int writes = Catga.TestKit.Waiting.IterationCount.Of(brief: 3_000, extended: 25_000);
(string folder, string address, string value) = (NewFolder(), NewAddresses(1)[0], new('a', 100_000));
long largest = 0;
foreach (int[] part in Enumerable.Range(0, writes).Chunk(writes / 3))
{
    WebApplicationBuilder builder = CreateBuilder($"Cluster:PersistentStatePath={folder}", $"urls={address}", $"Cluster:LocalNodeEndpoint={address}");
    builder.Services.AddCatga().WithReplicatedStore();
    WebApplication app = await StartAsync(builder.Build());
    foreach (int[] some in part.Chunk(20))
    {
        await Task.WhenAll(some.Select(index => InScopeAsync(
            app, async (ISender sender) => (await sender.SendAsync(new Rewrite(index % 36, value))).GetValueOrThrow())));
        largest = long.Max(largest, new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length));
    }

    await app.StopAsync();
}

TestContext.Current.TestOutputHelper!.WriteLine($"{largest / 1_000_000} MB");
Assert.InRange(largest, 3_600_000, 200_000_000);

record Rewrite(int Key, string Value) : ICommand;

class RewriteHandler(IStoreTransaction store) : IRequestHandler<Rewrite>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Rewrite command, CancellationToken cancellationToken)
    {
        store.Put($"values/{command.Key}", command.Value);
        return Unit.Value;
    }
}
