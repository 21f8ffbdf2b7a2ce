using System.Diagnostics;
using Catga.Owners.Load.Node;
using Catga.Raft.Load.Clusters;

namespace Catga.Owners.Load.Clusters;

/// <summary>The process of one node, and a client for its endpoints.</summary>
internal sealed class NodeProcess(Uri endpoint, string log, string[] command) : IAsyncDisposable
{
    private readonly MemberProcess _process = new(log, command);
    private readonly HttpClient _http = new() { BaseAddress = endpoint, Timeout = TimeSpan.FromMinutes(5) };

    public int Id => _process.Id;

    public TimeSpan ReadProcessorTime()
    {
        using Process process = Process.GetProcessById(Id);
        return process.TotalProcessorTime;
    }

    /// <summary>Waits until the process has its port, and then until it has joined the cluster.</summary>
    public async Task WaitUntilReadyAsync()
    {
        await LogFile.WaitForAsync(log, NodeHost.StartedMessage);
        await Polling.UntilAsync(
            $"the node joins its cluster ({log})",
            async () => await GetAsync<NodeReadiness>(NodePaths.Status) is { IsReady: true } status ? status : null,
            CancellationToken.None);
    }

    public async Task<T> GetAsync<T>(string path) => (await _http.GetFromJsonAsync<T>(path))!;

    public async Task<T> PostAsync<T>(string path, IEnumerable<string> keys)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync(path, keys);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<T>())!;
    }

    /// <summary>Acquires all keys at once, and returns the number of failures.</summary>
    public async Task<int> AcquireAsync(IEnumerable<string> keys, bool mustBeLocal)
    {
        string[] failures = await PostAsync<string[]>($"{NodePaths.Acquire}?mustBeLocal={mustBeLocal}", keys);
        if (failures is [string first, ..])
            await Console.Error.WriteLineAsync($"{failures.Length} keys have failed. The first one: {first}");
        return failures.Length;
    }

    /// <summary>Kills the process, like <c>kill -9</c>.</summary>
    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _process.DisposeAsync();
    }
}
