using System.Text.Json;
using Catga.Cluster;
using Catga.Dashboard.Lists;
using Catga.Dashboard.Queries;
using Catga.Dashboard.Requests;
using Microsoft.AspNetCore.Authentication;

namespace Catga.Dashboard;

/// <summary>Sends a new snapshot of the cluster to the page every second, as server-sent events.</summary>
/// <remarks>
/// Only a new request shows whether a user still has access. So the stream of a signed-in user has a limited life, and
/// its page checks the session in between.
/// </remarks>
internal sealed class EventStream(
    IServiceProvider services,
    LeaderHistory history,
    RunAndMessageStatistics statistics,
    BulkActions bulk,
    IHostApplicationLifetime lifetime,
    TimeProvider clock,
    IClusterCoordinator? cluster = null)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan MaxLife = TimeSpan.FromMinutes(1);

    /// <summary>Answers a request that has passed the authorization.</summary>
    public static Task ConfirmSessionAsync(HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    public async Task WriteAsync(HttpContext context)
    {
        // Without the second token, an open page would delay the end of the process.
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
            context.RequestAborted, lifetime.ApplicationStopping);
        context.Response.ContentType = "text/event-stream";
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers["X-Accel-Buffering"] = "no"; // nginx would collect the events.

        NodeQueryRunner queries = ActivatorUtilities.CreateInstance<NodeQueryRunner>(services);
        SnapshotReader reader = ActivatorUtilities.CreateInstance<SnapshotReader>(
            services, history, queries, statistics,
            ActivatorUtilities.CreateInstance<RequestStatisticsReader>(services, queries));
        using PeriodicTimer timer = new(Interval, clock);
        DateTimeOffset? end = FindEnd(context);
        try
        {
            if (end is not null)
                await context.Response.WriteAsync("event: session\ndata:\n\n", either.Token).ConfigureAwait(false);

            do
            {
                Task<BulkAction[]> actions = bulk.ReadAsync(NodeAddress.FindServers(cluster), either.Token);
                Snapshot snapshot = await reader.ReadAsync(either.Token).ConfigureAwait(false);
                snapshot = snapshot with { BulkActions = await actions.ConfigureAwait(false) };
                string json = JsonSerializer.Serialize(snapshot, SnapshotJson.Default.Snapshot);
                await context.Response.WriteAsync($"data: {json}\n\n", either.Token).ConfigureAwait(false);
                await context.Response.Body.FlushAsync(either.Token).ConfigureAwait(false);
            }
            while (await timer.WaitForNextTickAsync(either.Token).ConfigureAwait(false) && !(clock.GetUtcNow() >= end));

            await context.Response.WriteAsync("event: renew\ndata:\n\n", either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            // The page was closed, or the application stops.
        }
    }

    private DateTimeOffset? FindEnd(HttpContext context)
    {
        if (context.User.Identity?.IsAuthenticated != true)
            return null;

        DateTimeOffset latest = clock.GetUtcNow() + MaxLife;
        DateTimeOffset? expiry =
            context.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Properties?.ExpiresUtc;
        return expiry < latest ? expiry : latest;
    }
}
