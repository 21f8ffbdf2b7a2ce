using System.Diagnostics;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using WorkNode;

namespace Catga.Jobs.Tests.Faults;

/// <summary>A process of <c>WorkNode</c>. Each start has a name of its own.</summary>
internal sealed class WorkerProcess(string log, params string[] settings) : IAsyncDisposable
{
    private Process? _process;

    internal string Log => File.Exists(log) ? File.ReadAllText(log) : "";

    /// <summary>The resident memory of the process, in bytes.</summary>
    internal long Memory
    {
        get
        {
            _process!.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>Creates the tables, and a host for the test that is never started.</summary>
    internal static async Task<IHost> CreateClientAsync(string connection)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddWorkshop(connection);
        IHost client = builder.Build();
        await using AsyncServiceScope scope = client.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<WorkContext>().Database
            .EnsureCreatedAsync(TestContext.Current.CancellationToken);
        return client;
    }

    /// <summary>Starts the process with a limit for its managed heap. 0 means no limit.</summary>
    internal void Start(long heapBytes = 0)
    {
        // The shell replaces itself with the program, so the process id is that of the worker.
        _process = Process.Start("/bin/sh",
        [
            "-c",
            "exec \"$@\" >> \"$0\" 2>&1",
            log,
            "env",
            $"DOTNET_GCHeapHardLimit={heapBytes:x}",
            "dotnet",
            "exec",
            Path.Combine(AppContext.BaseDirectory, "WorkNode.dll"),
            $"--Name={Guid.NewGuid():N}", "--Logging:LogLevel:Default=Warning", .. settings.Select(each => $"--{each}"),
        ]);
    }

    internal async Task PauseAsync(TimeSpan duration)
    {
        string id = $"{_process!.Id}";
        await ExternalCommand.RunAsync("kill", "-STOP", id);
        await Poll.LastAsync(duration);
        await ExternalCommand.RunAsync("kill", "-CONT", id);
    }

    /// <summary>Sends SIGTERM, and waits until the process has ended.</summary>
    internal Task StopAsync()
    {
        ProcessSignal.SendTerminate(_process!.Id);
        return _process.WaitForExitAsync().InTimeAsync();
    }

    /// <summary>Ends the process immediately, as kill -9 does.</summary>
    public async ValueTask DisposeAsync()
    {
        using Process? process = Interlocked.Exchange(ref _process, value: null);
        process?.Kill();
        await (process?.WaitForExitAsync() ?? Task.CompletedTask);
    }
}
