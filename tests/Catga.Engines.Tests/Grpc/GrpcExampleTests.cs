using System.Diagnostics;
using System.Net;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Engines.Tests.Grpc;

/// <summary>Three processes of the example that forwards commands with gRPC.</summary>
[Trait("Kind", "RealTime")]
public sealed class GrpcExampleTests : IAsyncDisposable
{
    private readonly string[] _endpoints = [.. FreePorts.Choose(3).Select(port => $"http://127.0.0.1:{port}")];
    private readonly Dictionary<string, Process> _nodes = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        DefaultRequestVersion = HttpVersion.Version20,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };
    private int _grpcCalls;

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (Process node in _nodes.Values)
        {
            node.Kill();
            await node.WaitForExitAsync();
            node.Dispose();
        }
    }

    [Fact]
    public async Task Commands_reach_the_leader_with_gRPC_before_and_after_a_crash()
    {
        foreach (string endpoint in _endpoints)
            _nodes[endpoint] = Start(endpoint);
        string leader = await Poll.UntilAsync("a leader that all nodes know", FindLeaderAsync);
        string[] followers = [.. _endpoints.Where(endpoint => endpoint != leader)];

        Ticket[] before = await Task.WhenAll(followers.Select(TakeTicketAsync));
        _nodes[leader].Kill();
        await _nodes[leader].WaitForExitAsync(TestContext.Current.CancellationToken);
        Ticket[] after = await Task.WhenAll(followers.Select(TakeTicketAsync));

        Assert.Equal([new(1, leader[7..]), new(2, leader[7..])], before.OrderBy(ticket => ticket.Number));
        Assert.Equal([1, 2], after.Select(ticket => ticket.Number).Order());
        Assert.Contains($"http://{after[0].IssuedBy}", followers);
        await Poll.UntilAsync("the gRPC calls in the logs", () => Volatile.Read(ref _grpcCalls) >= 3);
    }

    private Process Start(string endpoint)
    {
        ProcessStartInfo start = new("dotnet", ["exec", Path.Combine(AppContext.BaseDirectory, "GrpcForwarding.dll")])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
            Environment =
            {
                ["Cluster__LocalNodeEndpoint"] = endpoint,
                ["Cluster__Secret"] = "a secret that all nodes share",
                ["Cluster__ElectionTimeout"] = "00:00:00.400",
                ["Cluster__Forwarding__Timeout"] = "00:01:00",
                ["Logging__LogLevel__Grpc.AspNetCore.Server"] = "Debug",
            },
        };
        for (int member = 0; member < _endpoints.Length; member++)
            start.Environment[$"Cluster__Members__{member}"] = _endpoints[member];
        Process node = Process.Start(start)!;
        node.OutputDataReceived += (_, line) =>
            Interlocked.Add(ref _grpcCalls, line.Data?.Contains("Sending message") == true ? 1 : 0);
        node.BeginOutputReadLine();
        return node;
    }

    private async Task<string?> FindLeaderAsync()
    {
        try
        {
            string[] known = await Task.WhenAll(_endpoints.Select(node => _http.GetStringAsync($"{node}/leader")));
            return known.Distinct().ToArray() is [not "none" and var leader] ? leader : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private async Task<Ticket> TakeTicketAsync(string node)
    {
        using HttpResponseMessage response = await _http.PostAsync($"{node}/tickets/ann", content: null);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        return (await response.Content.ReadFromJsonAsync<Ticket>())!;
    }

    private sealed record Ticket(int Number, string IssuedBy);
}
