using Catga;
using Catga.AspNetCore;
using Catga.Jobs;
using Catga.Outbox;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;

namespace Rollout;

internal static class Routes
{
    internal static void MapRoutes(this WebApplication app)
    {
        app.MapPost("/sales/{id}", async (Guid id, int first, int count, ISender sender, CancellationToken stop) =>
            (await sender.SendAsync(new Sell(id, first, count), stop)).ToHttpResult());
        app.MapGet("/effects/{step}", (string step, int first, SalesContext sales, CancellationToken stop) =>
            sales.Set<Effect>().AsNoTracking().Where(each => each.Step == step && each.Sale >= first)
                .OrderBy(each => each.Sale).ToArrayAsync(stop));
        app.MapGet("/runs", async (string name, JobRunState state, IJobScheduler jobs, CancellationToken stop) =>
            (await jobs.FindRunsAsync(new() { Name = name, State = state, Max = 1_000 }, stop)).GetValueOrThrow());
        app.MapGet("/backlog", async (IOutboxOperations outbox, IJobScheduler jobs, CancellationToken stop) =>
            (await outbox.GetStatusAsync(stop)).Pending
            + (await outbox.GetDeadAsync(max: 100, stop)).Count
            + (await jobs.ReadQueuesAsync(stop)).GetValueOrThrow()
                .Sum(queue => queue.Waiting + queue.Retried + queue.Running + queue.Failed));
        app.MapDelete("/handlers", async (string name, IJobScheduler jobs, CancellationToken stop) =>
            (await jobs.RetireHandlerAsync(name, stop)).GetValueOrThrow());
        app.MapGet("/api/calls", (SlowApi api) => api.Waiting);
        app.MapPost("/api/answers/{count}", (int count, SlowApi api) => api.Answer(count));
    }
}
