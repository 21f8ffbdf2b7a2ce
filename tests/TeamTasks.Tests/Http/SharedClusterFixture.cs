using Catga.TestKit.Processes;
using TeamTasks.Tests.Nodes;

namespace TeamTasks.Tests.Http;

/// <summary>Two replicas with SQLite, which the script of the README has started.</summary>
public sealed class SharedClusterFixture : IAsyncLifetime
{
    public const string File = "examples/TeamTasks/README.md";

    private ClusterScript? _script;
    private TeamTasksCluster? _cluster;

    internal TeamTasksCluster Cluster => _cluster!;

    /// <summary>The result of the commands in the README. They run first, because they show all tasks.</summary>
    internal ExternalCommandResult? Lines { get; private set; }

    /// <summary>The page of each node.</summary>
    internal string[] Pages { get; private set; } = [];

    public async ValueTask InitializeAsync()
    {
        _script = await ClusterScript.StartAsync(File, options: "--no-build");
        _cluster = new(_script);

        // Only the port differs from the text, because another program may use 5000 on this machine.
        string lines = ReadmeCodeBlocks.BlockAfter("tasks:curl", File)
            .Replace("localhost:5000", $"localhost:{_script.BasePort + 1}", StringComparison.Ordinal);

        // One shell runs all lines, and stops at the first one that fails. The folder of the script gets the cookies.
        Lines = await ExternalCommandResult.ToEndAsync(
            "bash", "-e", "-o", "pipefail", "-c", $"cd '{_script.Folder}'\n{lines}");

        using HttpClient http = new();
        Pages = await Task.WhenAll(_cluster.Nodes.Select(node => http.GetStringAsync(node.Address)));
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null)
            await _cluster.DisposeAsync();
        if (_script is not null)
            await _script.DisposeAsync();
    }
}
