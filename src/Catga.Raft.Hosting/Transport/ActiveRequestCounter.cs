namespace Catga.Raft.Hosting.Transport;

/// <summary>
/// Counts the requests that the server handles, without the connections between nodes. A server that stops waits for
/// both. The requests may still need the node, and the connections end only when the node stops.
/// </summary>
internal sealed class ActiveRequestCounter
{
    private readonly TaskCompletionSource _allEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The server itself counts as one request until it accepts no more.
    private int _runningCount = 1;
    private int _isClosing;

    /// <summary>Completes when the server accepts no more requests and all requests have been handled.</summary>
    public Task AllEnded => _allEnded.Task;

    public async Task HandleAsync(HttpContext context, RequestDelegate following)
    {
        Interlocked.Increment(ref _runningCount);
        try
        {
            await following(context).ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>Called when the server accepts no more requests.</summary>
    public void Close()
    {
        if (Interlocked.Exchange(ref _isClosing, 1) == 0)
            Leave();
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _runningCount) == 0)
            _allEnded.TrySetResult();
    }
}

/// <summary>Adds the endpoint for other nodes before all middleware, in particular authentication.</summary>
internal sealed class PeerStartupFilter(
    PeerEndpoint endpoint, ActiveRequestCounter requests, RaftTransportOptions options) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(following => context =>
            context.Request.Path.Equals(RaftTransportOptions.Path, StringComparison.Ordinal) && !options.IsAlone
                ? endpoint.InvokeAsync(context)
                : requests.HandleAsync(context, following));
        next(application);
    };
}
