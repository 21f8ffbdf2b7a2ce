using Catga.TestKit.Processes;

namespace Catga.Engines.Tests.DotNext.Processes;

/// <summary>The example with three nodes, each a process of its own, and one printer.</summary>
internal sealed class ExampleProcessCluster : ProcessCluster<ExampleNodeProcess>
{
    private ExampleProcessCluster()
    {
        string[] endpoints = NewEndpoints(3);
        Dictionary<string, string> settings = new()
        {
            ["Cluster__PersistentStatePath"] = Path.Combine(Folder, "state"),
            ["Printer"] = Printer,
            ["Cluster__Secret"] = Secret,

            // Long enough that a busy machine does not look like a dead one.
            ["Cluster__ElectionTimeout"] = "00:00:02",
            ["Cluster__HeartbeatInterval"] = "00:00:00.200",
        };
        AddMembers(settings, endpoints);
        Nodes = [.. endpoints.Select(endpoint => new ExampleNodeProcess(endpoint, LogOf(endpoint), settings))];
    }

    private string Printer => Path.Combine(Folder, "printer.txt");

    public static async Task<ExampleProcessCluster> StartAsync()
    {
        ExampleProcessCluster cluster = new();
        return await StartAsync(cluster, async () =>
        {
            foreach (ExampleNodeProcess node in cluster.Nodes)
                node.Start();
            await cluster.LeaderAsync();
        });
    }

    /// <summary>All lines that were printed.</summary>
    public string[] ReadPrinted() => File.Exists(Printer) ? File.ReadAllLines(Printer) : [];
}
