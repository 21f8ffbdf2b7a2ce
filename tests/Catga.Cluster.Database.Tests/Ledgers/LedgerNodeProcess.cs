using System.Diagnostics;
using System.Net;
using Catga.TestKit.Processes;

namespace Catga.Cluster.Database.Tests.Ledgers;

/// <summary>A process of <c>LedgerNode</c>. When it is killed and started again, its settings stay the same.</summary>
internal sealed class LedgerNodeProcess(string endpoint, string log, IReadOnlyDictionary<string, string> settings)
    : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new Uri(endpoint),
        Timeout = TimeSpan.FromSeconds(60),
    };
    private Process? _process;

    public string Endpoint => endpoint;

    /// <summary>The program. A replacement must also respond at <c>/leader</c>.</summary>
    public string Program { get; init; } = "LedgerNode.dll";

    /// <summary>A command that prepares something, and then replaces itself with the command after it.</summary>
    public string[] Wrapper { get; init; } = [];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Start()
    {
        // A test can read the log before the shell has opened it.
        File.AppendAllText(log, "");

        // The shell replaces itself with the program, so the process id is that of the node.
        ProcessStartInfo start = new("/bin/sh",
        [
            "-c", "exec \"$@\" >> \"$0\" 2>&1", log, .. Wrapper,
            "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, Program),
        ]);
        start.Environment["Cluster__LocalNodeEndpoint"] = endpoint;
        foreach ((string name, string value) in settings)
            start.Environment[name] = value;
        _process?.Dispose();
        _process = Process.Start(start)!;
    }

    /// <summary>The address of the leader that this node knows; null if it knows none or does not run.</summary>
    public async Task<string?> FindLeaderAsync() =>
        await GetAsync("/leader") is { } leader && leader != "none" ? leader : null;

    /// <summary>Returns the response body; null if the request fails.</summary>
    public async Task<string?> GetAsync(string path)
    {
        try
        {
            using HttpResponseMessage answer = await _http.GetAsync(new Uri(path, UriKind.Relative), TestToken);
            return answer.IsSuccessStatusCode ? await answer.Content.ReadAsStringAsync(TestToken) : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Sends a command.</summary>
    /// <returns>Whether the node has confirmed it.</returns>
    public async Task<bool> PostAsync(string path)
    {
        try
        {
            using HttpResponseMessage answer =
                await _http.PostAsync(new Uri(path, UriKind.Relative), content: null, TestToken);
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    public void Pause() => ProcessSignal.SendStop(_process!.Id);

    public void Continue() => ProcessSignal.SendContinue(_process!.Id);

    /// <summary>Asks the process to end, as a deployment does, and waits for that.</summary>
    public Task TerminateAsync()
    {
        ProcessSignal.SendTerminate(_process!.Id);
        return _process.WaitForExitAsync(TestToken);
    }

    /// <summary>Ends the process immediately, as a power failure does.</summary>
    public async Task KillAsync()
    {
        if (_process is not { HasExited: false } running)
            return;
        ProcessSignal.SendKill(running.Id);
        await running.WaitForExitAsync(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process?.Dispose();
        _http.Dispose();
    }
}
