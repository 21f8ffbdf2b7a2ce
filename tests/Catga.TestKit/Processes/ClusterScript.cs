using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.TestKit.Processes;

/// <summary>Runs a cluster's start script in a separate folder, with the command from a README.</summary>
public sealed class ClusterScript : IAsyncDisposable
{
    private const int Nodes = 3;
    // The script builds first, which can take long on a busy machine.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly ConcurrentQueue<string> _lines = [];
    private readonly Process _process;
    private readonly string _command;

    private ClusterScript(
        string readme, string marker, IReadOnlyDictionary<string, string> settings, string options)
    {
        _command = ReadmeCodeBlocks.BlockAfter(marker, readme);
        BasePort = ChooseBasePort();
        Folder = Directory.CreateTempSubdirectory("catga run-cluster [1] ").FullName;
        string typed = $"exec {_command} --base-port {BasePort} --folder '{Folder}' {options}";
        ProcessStartInfo start = new("bash", ["-c", typed])
        {
            UseShellExecute = false,
            WorkingDirectory = ReadmeCodeBlocks.Repository,
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // Build servers would outlive this test, so they are turned off.
            Environment = { ["MSBUILDDISABLENODEREUSE"] = "1", ["UseSharedCompilation"] = "false" },
        };
        foreach ((string name, string value) in settings)
            start.Environment[name] = value;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int BasePort { get; }

    /// <summary>Where it keeps logs and process ids.</summary>
    public string Folder { get; }

    /// <summary>The output of the script so far.</summary>
    public string Said => string.Join('\n', _lines);

    /// <summary>Runs the script, and waits until it reports that all nodes are running.</summary>
    /// <param name="readme">The path of the README, from the root of the repository.</param>
    /// <param name="settings">Settings of all nodes, as variables of the environment; null for none.</param>
    /// <param name="options">More options, such as <c>--no-build</c> if the example is already built.</param>
    /// <param name="marker">The text of the comment before the command.</param>
    public static async Task<ClusterScript> StartAsync(
        string readme = ReadmeCodeBlocks.OrderSystem,
        IReadOnlyDictionary<string, string>? settings = null,
        string options = "",
        string marker = "cluster:run")
    {
#if DEBUG
        // The scripts start the Release build, which a plain "dotnet test" does not create.
        options = options.Replace("--no-build", "", StringComparison.Ordinal);
#endif
        ClusterScript script = new(readme, marker, settings ?? new Dictionary<string, string>(), options);
        try
        {
            await Poll.UntilAsync("the script has started the nodes", () =>
                script._process.HasExited
                    ? throw new InvalidOperationException($"The script has ended: {script.Said}")
                    : script.Said.Contains("Ctrl+C stops all nodes.", StringComparison.Ordinal), Patience);
            return script;
        }
        catch
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"The script has said: {script.Said}");
            await script.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the process ids of the nodes, as the script recorded them.</summary>
    public int[] ReadProcessIds() =>
    [
        .. Directory.GetFiles(Folder, "node*.pid")
            .Order(StringComparer.Ordinal)
            .Select(file => int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture)),
    ];

    /// <summary>Runs the script's "stop" command, as from another terminal.</summary>
    public Task<ExternalCommandResult> StopAsync() => ExternalCommandResult.ToEndAsync(
        Path.Combine(ReadmeCodeBlocks.Repository, _command.Split(' ')[0]), "stop", "--folder", Folder);

    /// <summary>Asks the script itself to end, as a terminal that is closed does.</summary>
    public void Terminate() => ProcessSignal.SendTerminate(_process.Id);

    /// <summary>Waits until it has ended.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> WaitForExitAsync()
    {
        using CancellationTokenSource deadline = new(Patience);
        await _process.WaitForExitAsync(deadline.Token);
        return _process.ExitCode;
    }

    /// <summary>Chooses the first of three free ports in a row.</summary>
    public static int ChooseBasePort()
    {
        IReadOnlyList<int> ports;
        do
            ports = FreePorts.Choose(Nodes);
        while (ports[^1] != ports[0] + Nodes - 1);
        return ports[0];
    }

    public async ValueTask DisposeAsync()
    {
        // This also stops a running build, which is a child of the script but has no process id file.
        await StopAsync();
        _process.Kill(entireProcessTree: true);
        await WaitForExitAsync();
        _process.Dispose();
        Directory.Delete(Folder, recursive: true);
    }
}
