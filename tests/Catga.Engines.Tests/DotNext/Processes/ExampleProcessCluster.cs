using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Engines.Tests.DotNext.Processes;

/// <summary>The example with three nodes, each a process of its own, and one printer.</summary>
internal sealed class ExampleProcessCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-printer-").FullName;

    private ExampleProcessCluster(string engine)
    {
        string[] endpoints = [.. FreePorts.Choose(3).Select(port => $"http://127.0.0.1:{port}")];
        Dictionary<string, string> settings = new()
        {
            ["Engine"] = engine,
            ["Printer"] = Printer,
            ["Cluster__Secret"] = "a secret that all nodes share",
            ["Cluster__PersistentStatePath"] = Path.Combine(_folder, "state"),

            // Long enough that a busy machine does not look like a dead one.
            ["Cluster__ElectionTimeout"] = "00:00:02",
            ["Cluster__HeartbeatInterval"] = "00:00:00.200",
        };
        for (int member = 0; member < endpoints.Length; member++)
            settings[$"Cluster__Members__{member}"] = endpoints[member];
        Nodes = [.. endpoints.Select((endpoint, index) =>
            new ExampleNodeProcess(endpoint, Path.Combine(_folder, $"node{index}.log"), settings))];
    }

    public IReadOnlyList<ExampleNodeProcess> Nodes { get; }

    private string Printer => Path.Combine(_folder, "printer.txt");

    public static async Task<ExampleProcessCluster> StartAsync(string engine = "dotnext")
    {
        ExampleProcessCluster cluster = new(engine);
        try
        {
            foreach (ExampleNodeProcess node in cluster.Nodes)
                node.Start();
            await cluster.LeaderAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until all nodes but one name the same leader, which is not that one.</summary>
    public Task<ExampleNodeProcess> LeaderAsync(ExampleNodeProcess? besides = null)
    {
        ExampleNodeProcess[] asked = [.. Nodes.Where(node => node != besides)];
        return Poll.UntilAsync("a leader that all know", async () =>
        {
            string?[] leaders = await Task.WhenAll(asked.Select(node => node.LeaderAsync()));
            return leaders.Distinct().Count() == 1 ? asked.FirstOrDefault(node => node.Endpoint == leaders[0]) : null;
        });
    }

    /// <summary>All lines that were printed.</summary>
    public string[] ReadPrinted() => File.Exists(Printer) ? File.ReadAllLines(Printer) : [];

    public async ValueTask DisposeAsync()
    {
        foreach (ExampleNodeProcess node in Nodes)
            await node.DisposeAsync();
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
            TestContext.Current.TestOutputHelper?.WriteLine($"The logs of the nodes are in {_folder}.");
        else
            Directory.Delete(_folder, recursive: true);
    }
}
