using System.Diagnostics;
using Catga.TestKit.Processes;
using Catga.TestKit.Versions;
using Catga.TestKit.Waiting;

namespace Catga.Compatibility.Tests.Releases.Nodes;

/// <summary>A node of an example. Its address and its data stay the same when a newer program takes over.</summary>
internal sealed class UpgradableNode(
    string name, Uri address, string folder, IReadOnlyDictionary<string, string> settings) : IAsyncDisposable
{
    private Process? _process;

    public string Name => name;

    public Uri Address => address;

    /// <summary>The path of the program that was started last.</summary>
    public string Program { get; private set; } = "";

    /// <summary>True from the first successful health check of a program until it is stopped or killed.</summary>
    public bool IsReady { get; private set; }

    public HttpClient Http { get; } =
        new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = address, Timeout = TimeSpan.FromSeconds(60) };

    private string Log => Path.Combine(folder, $"{name}.log");

    /// <summary>The path of a program that was built together with the tests.</summary>
    public static string TodaysProgram(string name) => Path.Combine(
        Release.OutputOf(name is "OrderSystem" or "TeamTasks" ? $"examples/{name}" : $"tests/Fixtures/{name}"), $"{name}.dll");

    /// <summary>Starts a program, and waits until it is healthy.</summary>
    /// <param name="program">The path of the program.</param>
    public Task StartAsync(string program)
    {
        Launch(program);
        return UntilHealthyAsync();
    }

    /// <summary>Starts a program. It is not ready yet.</summary>
    public void Launch(string program)
    {
        // The shell replaces itself with the program, so the process id is that of the node.
        ProcessStartInfo start = new("/bin/sh", ["-c", "exec \"$@\" >> \"$0\" 2>&1", Log, "dotnet", program])
        {
            UseShellExecute = false,
            WorkingDirectory = folder,
        };
        foreach ((string setting, string value) in settings)
            start.Environment[setting] = value;
        start.Environment["Cluster__LocalNodeEndpoint"] = address.GetLeftPart(UriPartial.Authority);
        start.Environment["Cluster__NodeId"] = name;
        start.Environment["Cluster__PersistentStatePath"] = folder;
        start.Environment["Program"] = program;
        _process?.Dispose();
        _process = Process.Start(start)!;
        Program = program;
    }

    public Task UntilHealthyAsync() => Poll.UntilAsync($"{name} is healthy", async () =>
    {
        if (_process is not { HasExited: false })
            throw new InvalidOperationException($"{name} has ended: {await ReadLogAsync()}");
        try
        {
            using HttpResponseMessage health = await Http.GetAsync("/health", TestContext.Current.CancellationToken);
            IsReady = health.IsSuccessStatusCode;
            return IsReady;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    });

    /// <summary>Asks the program to end, as a service manager does.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> StopAsync()
    {
        ProcessSignal.SendTerminate(_process!.Id);
        await _process.WaitForExitAsync(TestContext.Current.CancellationToken);
        IsReady = false;
        return _process.ExitCode;
    }

    /// <summary>Ends the program at once, as a power failure does.</summary>
    public Task KillAsync()
    {
        IsReady = false;
        ProcessSignal.SendKill(_process!.Id);
        return _process.WaitForExitAsync();
    }

    /// <summary>Freezes the program until <see cref="Resume"/> is called.</summary>
    public void Pause() => ProcessSignal.SendStop(_process!.Id);

    public void Resume() => ProcessSignal.SendContinue(_process!.Id);

    public Task<string> ReadLogAsync() => File.ReadAllTextAsync(Log);

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
            await KillAsync();

        _process?.Dispose();
        Http.Dispose();
    }
}
