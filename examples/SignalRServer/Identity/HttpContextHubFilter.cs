using Microsoft.AspNetCore.SignalR;

namespace SignalRServer.Identity;

/// <summary>Gives <see cref="IHttpContextAccessor"/> the user of the connection, also with long polling.</summary>
/// <remarks>The methods are async, so that the context applies only until they return.</remarks>
internal sealed class HttpContextHubFilter(IHttpContextAccessor accessor) : IHubFilter
{
    public async ValueTask<object?> InvokeMethodAsync(
        HubInvocationContext invocationContext, Func<HubInvocationContext, ValueTask<object?>> next)
    {
        Apply(invocationContext.Context);
        return await next(invocationContext);
    }

    public async Task OnConnectedAsync(HubLifetimeContext context, Func<HubLifetimeContext, Task> next)
    {
        Apply(context.Context);
        await next(context);
    }

    public async Task OnDisconnectedAsync(
        HubLifetimeContext context, Exception? exception, Func<HubLifetimeContext, Exception?, Task> next)
    {
        Apply(context.Context);
        await next(context, exception);
    }

    // The setter also clears the context of the request that opened the connection, which a WebSocket still uses.
    private void Apply(HubCallerContext connection)
    {
        if (accessor.HttpContext != connection.GetHttpContext())
            accessor.HttpContext = connection.GetHttpContext();
    }
}
