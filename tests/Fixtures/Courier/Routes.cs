using Catga;
using Catga.Cluster;
using Catga.Jobs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;

namespace Courier;

internal static class Routes
{
    internal static void MapCourier(this WebApplication app)
    {
        app.MapPost("/quotes/{replica}/{text}", async (
            string replica, string text, Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.EnqueueAsync<string>(replica is Replica.First ? new QuoteOnFirst(text) : new QuoteOnSecond(text), id, stop)));
        app.MapGet("/quotes/{id}", async (Guid id, IJobScheduler jobs, CancellationToken stop) =>
            (await jobs.WaitForResultAsync<string>(id, stop)).Match(price => Results.Json(price), error => Results.Json(error.Code)));
        app.MapPost("/timers/{owner}/{text}", async (
            string owner, string text, TimeSpan delay, IJobScheduler jobs, TimeProvider clock, CancellationToken stop) =>
            Answer(await jobs.SetTimerAsync(owner, "note", new Note(text), clock.GetUtcNow() + delay, stop)));
        app.MapDelete("/timers/{owner}", async (string owner, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.CancelTimerAsync(owner, "note", stop)));
        app.MapPost("/tours/{tour}", async (
            string tour, int left, bool alternates, IJobScheduler jobs, TimeProvider clock, CancellationToken stop) =>
            Answer(await jobs.SetTimerAsync<Unit>(
                tour, "stop", alternates ? new LoadOnFirst(tour, left) : new Drive(tour, left), clock.GetUtcNow(), stop)));
        app.MapPost("/calls/{text}", async (string text, string heldBy, Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.EnqueueAsync(new CallCustomer(text, heldBy), id, stop)));
        app.MapPost("/vans/{van}/send/{text}", async (string van, string text, Guid id, ISender sender, CancellationToken stop) =>
            Answer(await sender.SendAsync(Hail(van, text, id), stop)));
        app.MapPost("/vans/{van}/enqueue/{text}", async (string van, string text, Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Answer(await jobs.EnqueueAsync(Hail(van, text, id), id, stop)));
        app.MapGet("/entries", (CourierContext database, CancellationToken stop) =>
            database.Set<Entry>().AsNoTracking().ToArrayAsync(stop));
        app.MapGet("/queues", async (IJobScheduler jobs, CancellationToken stop) => Answer(await jobs.ReadQueuesAsync(stop)));
    }

    private static ICommand Hail(string van, string text, Guid id) =>
        van is Replica.First ? new HailFirst(id, text, van) : new HailSecond(id, text, van);

    // After a 503, the client repeats the request with the same ID.
    internal static IResult Answer<T>(CatgaResult<T> result) => result.Match(
        value => Results.Json(value),
        error => Results.Json(error.ToString(), statusCode: error.Code is CatgaErrorCodes.Unavailable
            or ClusterErrorCodes.NoLeader or ClusterErrorCodes.NoOwner or ClusterErrorCodes.OutcomeUnknown
            ? StatusCodes.Status503ServiceUnavailable
            : StatusCodes.Status409Conflict));
}
