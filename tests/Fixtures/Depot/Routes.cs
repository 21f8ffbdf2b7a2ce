using System.Security.Claims;
using Catga;
using Catga.AspNetCore;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Catga.Outbox;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;

namespace Depot;

/// <summary>The routes. Except for <c>/effects</c>, they show only what is the same after each start.</summary>
internal static class Routes
{
    internal static void MapOrders(this WebApplication app)
    {
        app.MapPost("/orders/{customer}/{text}", async (
            string customer, string text, Guid id, ISender sender, CancellationToken stop) =>
            Answer(await sender.SendAsync(new PlaceOrder(id, customer, text), stop)));
        app.MapPost("/users/{user}/orders/{customer}/{text}", async (
            string user, string customer, string text, HttpContext http, ISender sender, CancellationToken stop) =>
        {
            // The path stands for a login, so that the stored reply belongs to a user.
            http.User = new(new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, user)], "path"));
            Guid id = IdempotencyKey.Read(http.Request).GetValueOrThrow().Id;
            return Answer(await sender.SendAsync(new PlaceOrder(id, customer, text), stop));
        });
        app.MapPost("/tokens/{token}", async (long token, ISender sender, CancellationToken stop) =>
            Answer(await sender.SendAsync(new UseToken(token), stop)));
        app.MapGet("/effects", (IEffects effects, CancellationToken stop) => effects.ReadAsync(stop));
        app.MapGet("/steps", async (IEffects effects, CancellationToken stop) =>
            (await effects.ReadAsync(stop)).Select(effect => $"{effect.Step}: {effect.Text}")
                .Order(StringComparer.Ordinal));
        app.MapGet("/outbox", async (IOutboxOperations outbox, CancellationToken stop) => new
        {
            (await outbox.GetStatusAsync(stop)).Pending,
            Dead = await outbox.GetDeadAsync(max: 10, stop),
        });
        app.MapPost("/outbox/replay", async (IOutboxOperations outbox, CancellationToken stop) =>
            Answer(await outbox.ReplayAllAsync(stop)));
        app.MapGet("/idle", async (IOutboxOperations outbox, IJobScheduler jobs, CancellationToken stop) =>
            (await outbox.GetStatusAsync(stop)).Pending == 0
            && (await jobs.ReadQueuesAsync(stop)).GetValueOrThrow().All(queue => queue is { Due: 0, Running: 0 }));
    }

    internal static void MapRuns(this WebApplication app)
    {
        app.MapPost("/enqueue/{step}/{text}", async (
            string step, string text, Guid? id, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.EnqueueAsync(CreateCommand(step, text), id, stop), run => new { Id = run }));
        app.MapPost("/later/{step}/{text}", async (
            string step, string text, DateTimeOffset at, Guid? id, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.SendAtAsync(CreateCommand(step, text), at, id, stop), run => new { Id = run }));
        app.MapPost("/jobs/{name}", async (
            string name, JobSchedule schedule, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.SaveJobAsync(name, new Export(name), schedule, stop)));
        app.MapPost("/ticks", async (TimeSpan every, IJobScheduler jobs, CancellationToken stop) => Answer(
            await jobs.SaveJobAsync("tick", new Tick(), JobSchedule.Every(every) with { RunsAllMissed = true }, stop)));
        app.MapGet("/ticks", async (IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.ReadRunsAsync("tick", max: 1_000, stop)));
        app.MapPost("/jobs/{name}/pause", async (string name, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.PauseAsync(name, stop)));
        app.MapGet("/runs", async (JobRunState? state, string? queue, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.FindRunsAsync(new() { State = state, Queue = queue, Max = 1_000 }, stop), Describe));
        app.MapPost("/runs/{id}/retry", async (Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.RetryRunsAsync(new() { Id = id }, stop)));
        app.MapPost("/runs/{id}/stop", async (Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.StopRunAsync(id, stop)));
        app.MapGet("/queues", async (IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.ReadQueuesAsync(stop)));
    }

    internal static void MapTables(this WebApplication app)
    {
        app.MapGet("/fences", (string prefix, DepotContext database, CancellationToken stop) =>
            database.Set<FenceRow>().Where(row => row.Resource.StartsWith(prefix))
                .Select(row => new { row.Resource, row.Token }).ToArrayAsync(stop));
        app.MapGet("/tables", () => new
        {
            Sqlite = DepotContext.DescribeTables(options => options.UseSqlite()),
            Postgres = DepotContext.DescribeTables(options => options.UseNpgsql()),
        });
    }

    private static IRequest<Unit> CreateCommand(string step, string text) => step switch
    {
        "shipped" => new Ship("red", text),
        "picked" => new Pick(text),
        _ => new AddEffect(step, text),
    };

    private static object Describe(IReadOnlyList<JobRun> runs) => runs.Select(run => new
    {
        run.Id,
        run.Job,
        run.Queue,
        run.Message,
        run.Content,
        run.Headers,
        run.TraceParent,
        run.DueAt,
        State = run.State.ToString(),
        run.Failures,
        run.Key,
        run.IsBlocked,
        run.Error,
        run.StackTrace,
        run.Progress,
    });

    internal static IResult Answer<T>(CatgaResult<T> result, Func<T, object>? describe = null) => result.Match(
        value => Results.Json(describe?.Invoke(value) ?? value),
        error => Results.Json(new { error.Code }, statusCode: error.Code switch
        {
            CatgaErrorCodes.Unavailable or CatgaErrorCodes.TimedOut or "catga.no_leader" =>
                StatusCodes.Status503ServiceUnavailable,
            _ => StatusCodes.Status409Conflict,
        }));
}
