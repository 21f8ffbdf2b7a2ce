using System.Diagnostics;
using System.Text;
using Catga.TestKit.Network;

namespace Catga.Package.Tests;

/// <summary>A service, started with the first command of the README in its folder.</summary>
internal sealed class RunningTemplateService : IAsyncDisposable
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);

    private readonly Process _process;
    private readonly StringBuilder _said = new();

    private RunningTemplateService(Process process, Uri address) =>
        (_process, Http) = (process, new HttpClient { BaseAddress = address });

    internal HttpClient Http { get; }

    /// <summary>Starts the service and waits until it listens.</summary>
    /// <param name="folder">The folder with the solution.</param>
    /// <param name="environment">The environment variables of the build.</param>
    /// <param name="started">The text that the service prints when it listens.</param>
    internal static async Task<RunningTemplateService> StartAsync(
        string folder, IReadOnlyDictionary<string, string> environment, string started = "Application started")
    {
        string command = File.ReadLines(Path.Combine(folder, "README.md"))
            .First(line => line.StartsWith("dotnet run", StringComparison.Ordinal));
        Uri address = new($"http://localhost:{FreePorts.Choose(1)[0]}");

        // Only the port differs from the README, because another program may use 5000 on this machine.
        ProcessStartInfo start = new("bash", ["-c", $"exec {command} -- --urls {address}"])
        {
            WorkingDirectory = folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
        };
        DotNetCli.LeaveTheTestRunBehind(start.Environment);
        foreach ((string name, string value) in environment)
            start.Environment[name] = value;
        RunningTemplateService service = new(Process.Start(start)!, address);
        try
        {
            await service.SaysAsync(started);
            return service;
        }
        catch
        {
            await service.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until the service has written a text to its log.</summary>
    internal async Task SaysAsync(string text)
    {
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(Longest);
        try
        {
            while (!_said.ToString().Contains(text, StringComparison.Ordinal))
            {
                string? line = await _process.StandardOutput.ReadLineAsync(limit.Token);
                _said.AppendLine(line ?? throw new InvalidOperationException($"The service has ended:\n{_said}"));
            }
        }
        catch (OperationCanceledException late) when (limit.IsCancellationRequested)
        {
            throw new TimeoutException($"The service has not said \"{text}\":\n{_said}", late);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
    }
}
