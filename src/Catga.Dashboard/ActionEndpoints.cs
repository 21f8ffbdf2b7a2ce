using Catga.Cluster;
using Catga.Jobs;

namespace Catga.Dashboard;

/// <summary>Maps the actions for nodes, keys, jobs, queues and runs.</summary>
/// <remarks>An action on many items ends with the application, and not with its request.</remarks>
internal sealed class ActionEndpoints(
    RouteGroupBuilder page, RunAndMessageStatistics statistics, CancellationToken stopping)
{
    public void MapJobs(IJobScheduler jobs)
    {
        Map("jobs/run", (context, token) => jobs.RunNowAsync(NameIn(context), token));
        Map("jobs/pause", (context, token) => jobs.PauseAsync(NameIn(context), token));
        Map("jobs/resume", (context, token) => jobs.ResumeAsync(NameIn(context), token));
        Map("queues/pause", (context, token) => jobs.PauseQueueAsync(NameIn(context), token));
        Map("queues/resume", (context, token) => jobs.ResumeQueueAsync(NameIn(context), token));
        Map("runs/{id:guid}/retry", (context, token) => jobs.RetryRunAsync(IdIn(context), token));
        Map("runs/{id:guid}/discard", (context, token) => jobs.DiscardRunAsync(IdIn(context), token));
        Map("runs/{id:guid}/start", (context, token) => jobs.StartRunAsync(IdIn(context), token));
        Map("handlers/retire", async (context, _) =>
        {
            if (NameIn(context) is not { Length: > 0 } name)
                return CatgaError.NotFound("The request does not specify a handler.");
            CatgaResult<int> stopped = await jobs.RetireHandlerAsync(name, stopping).ConfigureAwait(false);
            if (!stopped.IsSuccess)
                return stopped.Error;
            AuditLog.RecordCount(context, stopped.Value);
            return Unit.Value;
        });
    }

    public void MapCluster(IClusterControl control)
    {
        Map("nodes/drain", (context, token) => control.DrainNodeAsync(NameIn(context), token));
        Map("nodes/resume", (context, token) => control.ResumeNodeAsync(NameIn(context), token));
        Map("keys/pause", (context, token) => control.PauseKeyAsync(NameIn(context), KeyIn(context), token));
        Map("keys/resume", (context, token) => control.ResumeKeyAsync(NameIn(context), KeyIn(context), token));
        Map("keys/move", (context, token) =>
            control.MoveKeyAsync(NameIn(context), KeyIn(context), context.Request.Query["node"].ToString(), token));

        static string KeyIn(HttpContext context) => context.Request.Query["key"].ToString();
    }

    private static Guid IdIn(HttpContext context) => Guid.Parse((string)context.GetRouteValue("id")!);

    // The name of a job or a handler can contain any character, so it is not part of the path.
    private static string NameIn(HttpContext context) => context.Request.Query["name"].ToString();

    private void Map(string path, Func<HttpContext, CancellationToken, ValueTask<CatgaResult<Unit>>> press) =>
        page.MapPost($"dashboard/{path}", async context =>
        {
            CatgaResult<Unit> result = await press(context, context.RequestAborted).ConfigureAwait(false);
            statistics.Forget();
            context.Response.StatusCode = result.Error?.Code switch
            {
                null => StatusCodes.Status204NoContent,
                CatgaErrorCodes.NotFound => StatusCodes.Status404NotFound,
                CatgaErrorCodes.Conflict => StatusCodes.Status409Conflict,
                _ => StatusCodes.Status503ServiceUnavailable,
            };
            context.Response.ContentType = "text/plain; charset=utf-8";
            context.Response.Headers.XContentTypeOptions = "nosniff"; // The text can contain names from users.
            if (result.Error is { } error)
                await context.Response.WriteAsync(error.Message, context.RequestAborted).ConfigureAwait(false);
        });
}
