using Catga.TestKit.Processes;

namespace TeamTasks.Tests.Services;

/// <summary>The team's tasks and the shipping service, which the script of the README has started.</summary>
public sealed class TeamTasksAndShippingFixture : IAsyncLifetime
{
    private const string File = "examples/TeamTasks/README.md";

    private ClusterScript? _script;
    private TraceCollector? _traces;

    /// <summary>The result of the commands in the README.</summary>
    internal ExternalCommandResult Lines { get; private set; } = null!;

    internal Uri Team => new($"http://localhost:{_script!.BasePort}");

    internal Uri Shipping => new($"http://localhost:{_script!.BasePort + 1}");

    internal static string ExpectedLines => ReadmeCodeBlocks.BlockAfter("services:curl:output", File);

    internal TraceCollector Traces => _traces!;

    private static bool HasBroker => Directory.Exists("/usr/lib/rabbitmq/bin");

    /// <summary>Skips the test if there is no broker.</summary>
    internal static void RequireBroker() => Assert.SkipUnless(
        HasBroker, "RabbitMQ is not installed. eng/install servers installs it on Debian.");

    public async ValueTask InitializeAsync()
    {
        if (!HasBroker)
            return;
        _traces = await TraceCollector.StartAsync();
        _script = await ClusterScript.StartAsync(
            File, _traces.Settings, options: "--no-build --otlp", marker: "services:run");

        // Only the ports differ from the text, because other programs may use 5000 and 5001 on this machine.
        string lines = ReadmeCodeBlocks.BlockAfter("services:curl", File)
            .Replace("localhost:5000", $"localhost:{_script.BasePort}", StringComparison.Ordinal)
            .Replace("localhost:5001", $"localhost:{_script.BasePort + 1}", StringComparison.Ordinal);
        Lines = await ExternalCommandResult.ToEndAsync(
            "bash", "-e", "-o", "pipefail", "-c", $"cd '{_script.Folder}'\n{lines}");
    }

    public async ValueTask DisposeAsync()
    {
        if (_script is not null)
            await _script.DisposeAsync();
        if (_traces is not null)
            await _traces.DisposeAsync();
    }
}
