using System.Net;
using Catga.TestKit.Waiting;
using TeamTasks.Tests.Nodes;

namespace TeamTasks.Tests.Faults;

/// <summary>Polls the health of a node, as a load balancer does.</summary>
internal sealed class HealthMonitor : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly CancellationTokenSource _stopped = new();
    private Task _watching = Task.CompletedTask;

    private HealthMonitor()
    {
    }

    public static HealthMonitor Start(TeamTasksNode node)
    {
        HealthMonitor watch = new();
        watch._watching = watch.WatchAsync(new Uri(node.Address, "/health"));
        return watch;
    }

    /// <summary>Stops polling. Fails if the node was ever unhealthy.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        await _watching;
        _stopped.Dispose();
        _http.Dispose();
    }

    private Task WatchAsync(Uri health) => Poll.UntilAsync("the watch ends", async () =>
    {
        using HttpResponseMessage answer = await _http.GetAsync(health, TestContext.Current.CancellationToken);
        Assert.True(
            answer.StatusCode == HttpStatusCode.OK,
            await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        return _stopped.IsCancellationRequested;
    });
}
