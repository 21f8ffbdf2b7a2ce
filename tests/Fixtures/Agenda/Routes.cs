using System.Text;
using Catga;
using Catga.Cluster;
using Catga.Jobs;
using Catga.Messaging;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;

namespace Agenda;

/// <summary>The routes. Their answers contain only what is the same after each start.</summary>
internal static class Routes
{
    internal static void MapNotes(this WebApplication app)
    {
        app.MapGet("/health", (IClusterCoordinator cluster) =>
            Results.StatusCode(cluster.LeaderEndpoint is null ? 503 : 200));
        app.MapGet("/cluster", (IClusterCoordinator cluster) => new { Leader = cluster.Status.LeaderNodeId });
        app.MapGet("/notes", async (INotes notes, CancellationToken stop) => Answer(await notes.ReadAsync(stop)));
        app.MapPost("/notes/{text}", async (string text, ISender sender, CancellationToken stop) =>
            Answer(await sender.SendAsync(new WriteNote(text), stop)));
        app.MapPost("/announcements/{text}", async (string text, ISender sender, CancellationToken stop) =>
            Answer(await sender.SendAsync(new Announce(text), stop)));
        app.MapPost("/tokens/{token?}", async (long? token, ISender sender, CancellationToken stop) =>
            Answer(await sender.SendAsync(new UseToken(token), stop), used => new { Id = $"{used}" }));
        app.MapPost("/leader/token", async (ISender sender, CancellationToken stop) =>
            Answer(await sender.SendAsync(new UseToken(Token: null), stop), _ => "accepted"));
        app.MapGet("/tables", () => new
        {
            Sqlite = AgendaContext.DescribeTables(options => options.UseSqlite()),
            Postgres = AgendaContext.DescribeTables(options => options.UseNpgsql()),
        });
    }

    internal static void MapJobs(this WebApplication app, IJobScheduler jobs)
    {
        app.MapGet("/jobs", async (CancellationToken stop) => Answer(
            await jobs.ReadJobsAsync(cancellationToken: stop), all => all.Select(job => job with { Version = 0 })));
        app.MapPost("/jobs/{name}", async (string name, JobSchedule schedule, CancellationToken stop) =>
            Answer(await jobs.SaveJobAsync(name, new WriteNote(name), schedule, stop)));
        app.MapPost("/jobs/{name}/pause", async (string name, CancellationToken stop) =>
            Answer(await jobs.PauseAsync(name, stop)));
        app.MapPost("/jobs/{name}/run", async (string name, CancellationToken stop) =>
            Answer(await jobs.RunNowAsync(name, stop)));
        app.MapGet("/runs", async (CancellationToken stop) =>
            Answer(await jobs.FindRunsAsync(new(), stop), runs => Describe([.. runs.Where(run => run.Job is "")])));
        app.MapGet("/runs/{job}", async (string job, CancellationToken stop) =>
            Answer(await jobs.ReadRunsAsync(job, cancellationToken: stop), Describe));
        app.MapGet("/failed-runs", async (CancellationToken stop) =>
            Answer(await jobs.ReadFailedRunsAsync(cancellationToken: stop), Describe));
        app.MapPost("/runs/{id}/retry", async (Guid id, CancellationToken stop) =>
            Answer(await jobs.RetryRunAsync(id, stop)));
        app.MapPost("/runs/{id}/cancel", async (Guid id, CancellationToken stop) =>
            Answer(await jobs.CancelAsync(id, stop)));
        app.MapPost("/later/{text}", async (string text, long seconds, TimeProvider clock, CancellationToken stop) =>
        {
            IRequest<string> command =
                text.StartsWith("hangs", StringComparison.Ordinal) ? new Ponder(text) : new WriteNote(text);
            DateTimeOffset time = clock.GetUtcNow().AddSeconds(seconds);
            return Answer(await jobs.SendAtAsync(command, time, cancellationToken: stop), id => new { Id = id });
        });
    }

    internal static void MapQueues(this WebApplication app, Uri broker, IFailedDeliveries failed)
    {
        app.MapPost("/queues/{queue}/take", (string queue, CancellationToken stop) =>
            QueuedMessage.TakeAsync(broker, queue, stop));
        app.MapGet("/failed-messages", async (CancellationToken stop) =>
            (await failed.GetFailedAsync(max: 10, stop)).Select(message => new
            {
                message.Id,
                message.Name,
                message.Key,
                message.Sender,
                message.Attempts,
                message.LastError,
                message.FailedAt,
                Payload = Encoding.UTF8.GetString(message.Payload.Span),
            }));
        app.MapPost("/failed-messages/send", (CancellationToken stop) =>
            failed.SendAgainAsync(cancellationToken: stop));
    }

    private static object Describe(IReadOnlyList<JobRun> runs) => runs.Select(run => new
    {
        run.Id,
        run.Job,
        run.Message,
        run.Content,
        run.DueAt,
        State = run.State.ToString(),
        Error = run.State == JobRunState.Failed ? run.Error : null,
    });

    private static IResult Answer<T>(CatgaResult<T> result, Func<T, object>? describe = null) => result.Match(
        value => Results.Json(describe?.Invoke(value) ?? value),
        error => Results.Json(new { error.Code }, statusCode: error.Code switch
        {
            CatgaErrorCodes.NotFound => StatusCodes.Status404NotFound,
            CatgaErrorCodes.Conflict or CatgaErrorCodes.Fenced => StatusCodes.Status409Conflict,
            _ => StatusCodes.Status503ServiceUnavailable,
        }));
}
