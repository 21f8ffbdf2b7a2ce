using System.Diagnostics;

namespace Catga.RabbitMQ.Tests.Faults;

/// <summary>A process of <c>AccountNode</c>. It can be killed and started again.</summary>
/// <param name="log">The file for its output.</param>
/// <param name="arguments">The service, its database and the broker.</param>
internal sealed class AccountNodeProcess(string log, params string[] arguments) : IAsyncDisposable
{
    private Process? _process;

    internal bool HasEnded => _process!.HasExited;

    internal void Start(int writers)
    {
        // The shell replaces itself with the program, so the process id is that of the replica.
        _process?.Dispose();
        _process = Process.Start("/bin/sh",
        [
            "-c", "exec \"$@\" >> \"$0\" 2>&1", log,
            "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "AccountNode.dll"), .. arguments, $"{writers}",
        ]);
    }

    /// <summary>Ends the process immediately, as kill -9 does.</summary>
    internal async Task KillAsync()
    {
        _process!.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is null)
            return;
        await KillAsync();
        _process.Dispose();
    }
}
