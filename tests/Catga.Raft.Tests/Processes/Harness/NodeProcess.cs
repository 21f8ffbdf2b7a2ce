using System.Diagnostics;
using Catga.TestKit.Processes;

namespace Catga.Raft.Tests.Processes.Harness;

/// <summary>A counter node in a separate process. Its output goes to a file.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    private readonly Process _process;

    private NodeProcess(Process process) => _process = process;

    public int Id => _process.Id;

    public bool IsRunning => !_process.HasExited;

    /// <summary>Starts a node.</summary>
    /// <param name="arguments">Its command line.</param>
    /// <param name="log">The file to which its output is appended.</param>
    /// <param name="folder">The folder with the program and its libraries.</param>
    /// <param name="around">A wrapper command that executes the node, such as one that enters a namespace.</param>
    public static NodeProcess Start(IEnumerable<string> arguments, string log, string folder, params string[] around)
    {
        string[] settings = [.. arguments];
        string node = Path.Combine(folder, "CounterNode");
        string[] program = Array.Exists(settings, CounterNodeLauncher.IsTestSetting)
            ? ["--runtimeconfig", $"{node}.runtimeconfig.json", typeof(NodeProcess).Assembly.Location, CounterNodeLauncher.Verb]
            : [$"{node}.dll"];
        string[] command = [.. around, "dotnet", "exec", .. program, .. settings];
        ProcessStartInfo start = new(command[0], command[1..]) { Environment = { ["DOTNET_TieredPGO"] = "0" } };
        return new NodeProcess(ChildProcess.Start(start, log));
    }

    /// <summary>
    /// Kills the process and waits until it has exited. The operating system keeps what it has written.
    /// </summary>
    public Task KillAsync()
    {
        if (IsRunning)
            ProcessSignal.SendKill(Id);
        return WaitForExitAsync();
    }

    /// <summary>Asks it to end, and waits until it has.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> TerminateAsync()
    {
        ProcessSignal.SendTerminate(Id);
        await WaitForExitAsync();
        return _process.ExitCode;
    }

    /// <summary>Waits until it ends by itself.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> WaitForExitAsync()
    {
        using CancellationTokenSource deadline = new(Deadline);
        await _process.WaitForExitAsync(deadline.Token);
        return _process.ExitCode;
    }

    public void Pause() => ProcessSignal.SendStop(Id);

    public void Resume() => ProcessSignal.SendContinue(Id);

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }
}
