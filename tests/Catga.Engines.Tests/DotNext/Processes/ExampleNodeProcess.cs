using System.Diagnostics;
using System.Net;
using Catga.TestKit.Processes;

namespace Catga.Engines.Tests.DotNext.Processes;

/// <summary>A node of the example in its own process. It keeps its settings across restarts.</summary>
internal sealed class ExampleNodeProcess(string endpoint, string log, IReadOnlyDictionary<string, string> settings)
    : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new Uri(endpoint),
        Timeout = Patience,
    };
    private Process? _process;

    /// <summary>The node's name in the cluster.</summary>
    public string Name => _http.BaseAddress!.Authority;

    public string Endpoint => endpoint;

    public void Start()
    {
        // The shell replaces itself, so that the id is the id of the node.
        ProcessStartInfo start = new("/bin/sh",
        [
            "-c", "exec \"$@\" >> \"$0\" 2>&1", log,
            "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "DotNextCluster.dll"),
        ]);
        start.Environment["Cluster__LocalNodeEndpoint"] = endpoint;
        foreach ((string name, string value) in settings)
            start.Environment[name] = value;
        _process?.Dispose();
        _process = Process.Start(start)!;
    }

    /// <summary>The leader that this node knows; null if it knows none or does not respond.</summary>
    public async Task<string?> LeaderAsync()
    {
        try
        {
            string leader = await _http.GetStringAsync(new Uri("/leader", UriKind.Relative));
            return leader == "none" ? null : leader;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Sends a command without retrying.</summary>
    /// <returns>The status code; null if the connection broke or could not be opened.</returns>
    public async Task<HttpStatusCode?> PostAsync(string path, IReadOnlyDictionary<string, string>? headers = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(path, UriKind.Relative));
        foreach ((string name, string value) in headers ?? new Dictionary<string, string>())
            request.Headers.Add(name, value);
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, TestContext.Current.CancellationToken);
            return response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    public void Pause() => ProcessSignal.SendStop(_process!.Id);

    public void Resume() => ProcessSignal.SendContinue(_process!.Id);

    /// <summary>Ends the process at once, and waits until it is gone.</summary>
    public async Task KillAsync()
    {
        if (_process is not { HasExited: false } running)
            return;
        ProcessSignal.SendKill(running.Id);
        await running.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(Patience);
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process?.Dispose();
        _http.Dispose();
    }
}
