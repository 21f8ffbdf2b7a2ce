using System.Diagnostics;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using OrderSystem.Tests.Clusters.Chaos;
using OrderSystem.Tests.Shop;

namespace OrderSystem.Tests.Engines;

[Trait("Kind", "RealTime")]
[Trait("Suite", "Full")]
public sealed class StoreToDatabaseMigrationGuideTests : IDisposable
{
    private const string Guide = "docs/guides/store-to-database.md";
    private const string ConnectionOfTheGuide = "Host=localhost;Database=orders;Username=shop";
    private const int Customers = 10;
    private static readonly int Orders = IterationCount.Of(brief: 40, extended: 1_000);
    private static readonly string[][] Steps = [[], ["pay"], ["pay", "ship"], ["cancel"]];

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-move-").FullName;

    public StoreToDatabaseMigrationGuideTests() => PlatformSkip.SkipOnWindows("The test runs bash scripts.");

    [Fact]
    public async Task The_steps_move_all_orders_and_the_statistics_but_no_recorded_replies()
    {
        await using ShopDatabase database = new();
        await database.StartAsync();
        string[] before = await FillAndBackUpAsync();

        ExternalCommandResult copy = await FollowAsync("move:copy", ConnectionOfTheGuide, database.Connection);
        ExternalCommandResult secondCopy = await FollowAsync("move:copy", ConnectionOfTheGuide, database.Connection);
        await using ClusterScript script = await ClusterScript.StartAsync(
            Guide, new Dictionary<string, string> { [ShopDatabase.Variable] = database.Connection }, "--no-build", "move:start");
        await using ScriptStartedClusterClient nodes = new(script.BasePort);

        Assert.Equal(new ExternalCommandResult(0, $"Copied {Orders} orders and their statistics to PostgreSQL.\n", ""), copy);
        Assert.Equal(
            new ExternalCommandResult(3, "", "The database already contains orders or statistics. Use an empty database.\n"), secondCopy);
        Assert.Equal(before, await ReadAllAsync(nodes), StringComparer.Ordinal);
        await CheckRepeatPlacesAnotherOrderAsync(nodes);
    }

    public void Dispose() => TemporaryFolder.Delete(_folder);

    private async Task<string[]> FillAndBackUpAsync()
    {
        await using ClusterScript script = await ClusterScript.StartAsync(
            settings: new Dictionary<string, string> { ["Cluster__ElectionTimeout"] = "00:00:05" }, options: "--no-build");
        await using ScriptStartedClusterClient nodes = new(script.BasePort);
        await Parallel.ForAsync(0, Orders, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (number, _) =>
        {
            string id = await nodes.PlaceAsync(number, $"c{number % Customers}", $"key-{number}");
            foreach (string step in Steps[number % Steps.Length])
                await nodes.PostAsync(number, $"/orders/{id}/{step}");
        });

        foreach (string block in (string[])["move:drain", "move:backup"])
        {
            ExternalCommandResult run = await FollowAsync(block, "localhost:5000", $"localhost:{script.BasePort}");
            Assert.True(run.ExitCode == 0, $"{run}");
        }

        return await ReadAllAsync(nodes);
    }

    private static async Task CheckRepeatPlacesAnotherOrderAsync(ScriptStartedClusterClient nodes)
    {
        string repeat = await nodes.PlaceAsync(0, "c0", "key-0");

        OrderReply[] orders = await OrderConsistencyChecker.ReadAsync<OrderReply[]>(nodes[1], "/orders?customer=c0");
        Assert.Equal(((Orders / Customers) + 1, repeat), (orders.Length, orders[^1].Id));
        await Poll.UntilAsync("the statistics continue from the copied figures", async () =>
            (await OrderConsistencyChecker.ReadAsync<StatisticsReply>(nodes[2], "/stats")).Orders == Orders + 1);
    }

    // Returns the responses as text, so that the sequence of the orders and every digit count.
    private static async Task<string[]> ReadAllAsync(ScriptStartedClusterClient nodes)
    {
        IEnumerable<string> paths = Enumerable.Range(0, Customers).Select(customer => $"/orders?customer=c{customer}");
        List<string> responses = [];
        foreach (string path in paths.Append("/stats"))
            responses.Add(await Poll.UntilAsync($"the node answers {path}", () => nodes[0].FindAsync(path)));
        return [.. responses];
    }

    // Only an address and the folder of the backup differ from what the guide prints.
    private Task<ExternalCommandResult> FollowAsync(string block, string printed, string actual)
    {
        string commands = ReadmeCodeBlocks.BlockAfter(block, Guide);
        Assert.Contains(printed, commands, StringComparison.Ordinal);
        commands = commands.Replace(printed, actual, StringComparison.Ordinal)
            .Replace("orders.backup", $"'{Path.Combine(_folder, "orders.backup")}'", StringComparison.Ordinal);
        return ExternalCommandResult.ToEndAsync(new ProcessStartInfo("bash", ["-ec", commands]) { WorkingDirectory = ReadmeCodeBlocks.Repository });
    }
}
