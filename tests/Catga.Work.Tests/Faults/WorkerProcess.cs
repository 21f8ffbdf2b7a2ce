using System.Diagnostics;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.Work.Tests.Faults;

/// <summary>A process of <c>WorkNode</c>. Each start has a name of its own.</summary>
internal sealed class WorkerProcess(string log, params string[] settings) : IAsyncDisposable
{
    private Process? _process;

    internal void Start()
    {
        // The shell replaces itself with the program, so the process id is that of the worker.
        _process = Process.Start("/bin/sh",
        [
            "-c",
            "exec \"$@\" >> \"$0\" 2>&1",
            log,
            "dotnet",
            "exec",
            Path.Combine(AppContext.BaseDirectory, "WorkNode.dll"),
            $"--Name={Guid.NewGuid():N}", "--Logging:LogLevel:Default=Warning", .. settings.Select(each => $"--{each}"),
        ]);
    }

    internal async Task PauseAsync(TimeSpan duration)
    {
        string id = $"{_process!.Id}";
        await Command.RunAsync("kill", "-STOP", id);
        await Poll.LastAsync(duration);
        await Command.RunAsync("kill", "-CONT", id);
    }

    /// <summary>Ends the process immediately, as kill -9 does.</summary>
    public async ValueTask DisposeAsync()
    {
        using Process? process = Interlocked.Exchange(ref _process, value: null);
        process?.Kill();
        await (process?.WaitForExitAsync() ?? Task.CompletedTask);
    }
}
