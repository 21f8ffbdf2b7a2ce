using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Store;
using Catga.Store.Commands;
using Catga.TestKit.Processes;
using Microsoft.Extensions.Configuration;

namespace Catga.Cluster.Tests.Store.Commands;

/// <summary>The operator commands with an application's settings. OrderSystem.Tests runs them as processes.</summary>
[Trait("Kind", "Elections")]
public sealed class OperatorCommandLineTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("catga-commands-").FullName;

    public void Dispose() => TemporaryFolder.Delete(_root);

    [Fact(Timeout = 120_000)]
    public async Task The_settings_of_the_node_replace_the_options()
    {
        string backup = Path.Combine(_root, "the.backup");
        string[] endpoints = FreePortFinder.Endpoints(1);
        Dictionary<string, string?> settings = new()
        {
            ["Cluster:LocalNodeEndpoint"] = endpoints[0],
            ["Cluster:Secret"] = "a secret of many letters",
            ["Cluster:NodeId"] = "node0",
            ["Cluster:PersistentStatePath"] = Path.Combine(_root, "state"),
        };
        await using (InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(
            endpoints,
            builder =>
            {
                builder.Configuration["Cluster:NodeId"] = settings["Cluster:NodeId"];
                builder.Services.AddReplicatedStore();
            },
            application => application.MapStoreBackup()))
        {
            await cluster.LeaderAsync();
            CommandEnd saved = await RunAsync(settings, "backup", "--to", backup);
            Assert.Equal((0, ""), (saved.ExitCode, saved.Errors));
        }

        CommandEnd restored = await RunAsync(settings, "restore", "--backup", backup);
        CommandEnd recovered = await RunAsync(settings, "recover");

        Assert.Equal((0, "", 0, ""), (restored.ExitCode, restored.Errors, recovered.ExitCode, recovered.Errors));
        Assert.StartsWith("node0 is the first node of the cluster ", restored.Output, StringComparison.Ordinal);
        Assert.StartsWith("node0 is the first node of the cluster ", recovered.Output, StringComparison.Ordinal);
    }

    [Fact(Timeout = 120_000)]
    public async Task The_status_shows_the_role_of_each_member_and_which_one_does_not_respond()
    {
        await using InProcessRaftCluster cluster =
            await InProcessRaftCluster.StartAsync(3, builder => builder.Services.AddReplicatedStore());
        await cluster.LeaderAsync();
        string stopped = InProcessRaftCluster.CoordinatorOf(cluster.Nodes[2]).NodeId;
        await cluster.StopAsync(cluster.Nodes[2]);
        string leader = InProcessRaftCluster.CoordinatorOf(await cluster.LeaderAsync()).NodeId;
        Dictionary<string, string?> settings = new() { ["Cluster:Secret"] = "a secret of many letters" };

        CommandEnd status = await RunAsync(settings, "status", "--node", $"http://{leader}");

        Assert.Equal((0, ""), (status.ExitCode, status.Errors));
        string[] lines = status.Output.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(3, lines.Length);
        Assert.Single(
            lines, line => line.StartsWith($"{leader}  http://{leader}  leader  term ", StringComparison.Ordinal));
        Assert.Single(lines, line => line.Contains("  follower  term ", StringComparison.Ordinal));
        Assert.Single(
            lines, line => line.StartsWith($"{stopped}  http://{stopped}  no response: ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--url is missing.", "restore", "--backup", "b", "--data", "d")]
    [InlineData("--data is missing.", "recover")]
    [InlineData("--port is not a valid option. Valid options: --node.", "status", "--port", "1")]
    public async Task An_option_that_no_setting_replaces_is_required(string sentence, params string[] arguments)
    {
        CommandEnd run = await RunAsync([], arguments);

        Assert.Equal((2, sentence), (run.ExitCode, run.Errors.TrimEnd()));
    }

    [Fact]
    public async Task The_error_names_a_node_that_cannot_be_reached_even_if_the_folder_for_the_backup_is_missing()
    {
        CommandEnd run = await RunAsync(
            new() { ["Cluster:Secret"] = "a secret of many letters" },
            "backup", "--from", "http://127.0.0.1:9", "--to", Path.Combine(_root, "missing", "the.backup"));

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("127.0.0.1:9", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_address_in_the_settings_is_reported()
    {
        CommandEnd run = await RunAsync(new() { ["Cluster:LocalNodeEndpoint"] = "there" }, "members");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("Cluster:LocalNodeEndpoint is 'there'", run.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData]
    [InlineData("--cluster", "--port", "5001")]
    [InlineData("--environment=Development")]
    public async Task Without_a_command_the_application_starts(params string[] arguments) =>
        Assert.Null(await OperatorCommands.TryRunAsync(arguments));

    private static async Task<CommandEnd> RunAsync(Dictionary<string, string?> settings, params string[] arguments)
    {
        using StringWriter output = new();
        using StringWriter errors = new();
        int? exitCode = await OperatorConsole.TryRunAsync(
            arguments, () => new ConfigurationBuilder().AddInMemoryCollection(settings).Build(), output, errors);
        return new CommandEnd(exitCode, output.ToString(), errors.ToString());
    }

    private sealed record CommandEnd(int? ExitCode, string Output, string Errors);
}
