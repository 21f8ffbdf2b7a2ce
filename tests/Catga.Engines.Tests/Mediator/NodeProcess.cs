using System.Diagnostics;
using System.Net;
using Catga.TestKit.Network;
using MediatorNode;

namespace Catga.Engines.Tests.Mediator;

/// <summary>A node of the application, as a process of its own.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private readonly HttpClient _http;
    private readonly Process _process;

    private NodeProcess(string endpoint, string[] members, string folder)
    {
        Endpoint = endpoint;
        _http = new HttpClient { BaseAddress = new Uri(endpoint) };
        ProcessStartInfo start = new(
            "dotnet", ["exec", Path.Combine(AppContext.BaseDirectory, "MediatorNode.dll"), "--Logging:LogLevel:Default=None"]);
        start.Environment["Cluster__LocalNodeEndpoint"] = endpoint;
        start.Environment["Cluster__Secret"] = "a secret that all nodes share";
        start.Environment["Cluster__PersistentStatePath"] = folder;

        // These times are long enough for a busy machine.
        start.Environment["Cluster__ElectionTimeout"] = "00:00:02";
        start.Environment["Cluster__HeartbeatInterval"] = "00:00:00.200";
        foreach ((int index, string member) in members.Index())
            start.Environment[$"Cluster__Members__{index}"] = member;
        _process = Process.Start(start)!;
    }

    internal string Endpoint { get; }

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    internal static NodeProcess[] StartThree(string folder)
    {
        string[] endpoints = [.. FreePorts.Choose(3).Select(port => $"http://127.0.0.1:{port}")];
        return [.. endpoints.Select(endpoint => new NodeProcess(endpoint, endpoints, folder))];
    }

    /// <summary>The address of the leader; null while the node does not know one or has not started.</summary>
    internal async Task<string?> FindLeaderAsync()
    {
        try
        {
            string leader = await _http.GetStringAsync(new Uri("/leader", UriKind.Relative), TestToken);
            return leader == "none" ? null : leader;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    internal Task<string> GetNodeAsync() => _http.GetStringAsync(new Uri("/node", UriKind.Relative), TestToken);

    internal async Task<PlacedOrder?> PlaceOrderAsync(string item)
    {
        using HttpResponseMessage response =
            await _http.PostAsync(new Uri($"/orders/{item}", UriKind.Relative), content: null, TestToken);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(TestToken));
        return await response.Content.ReadFromJsonAsync<PlacedOrder>(TestToken);
    }

    internal Task<(HttpStatusCode Status, string Content)> CloseShopAsync() => PostAsync("/close");

    internal async Task<(HttpStatusCode Status, string Content)> PostAsync(string path)
    {
        using HttpResponseMessage response =
            await _http.PostAsync(new Uri(path, UriKind.Relative), content: null, TestToken);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(TestToken));
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        _http.Dispose();
    }
}
