using System.Diagnostics;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;

namespace Catga.Migration.Tests.Redis;

/// <summary>A Redis server that listens only on this machine, and keeps its data in memory.</summary>
internal sealed class RedisServer : IAsyncDisposable
{
    private const string Program = "redis-server";

    private readonly int _port = FreePorts.Choose(1)[0];
    private Process _process;

    internal RedisServer() => _process = Start();

    internal static bool IsInstalled => ExternalCommand.Exists(Program);

    /// <summary>What a client needs to connect, also while the server does not run.</summary>
    internal string Address => $"127.0.0.1:{_port},abortConnect=false";

    /// <summary>Starts the server again after it was stopped.</summary>
    internal void Continue() => _process = Start();

    internal async Task StopAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private Process Start()
    {
        ProcessStartInfo start = new(Program, ["--port", $"{_port}", "--bind", "127.0.0.1", "--save", ""])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
        };
        Process server = Process.Start(start)!;
        server.BeginOutputReadLine();
        return server;
    }
}
