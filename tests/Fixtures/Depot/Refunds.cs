using Catga;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Depot;

/// <summary>Failure events, detached timer runs, and the last errors and callers of runs.</summary>
/// <remarks>The handlers use existing queues, because the data of older releases lists all queues.</remarks>
internal static class Refunds
{
    internal const string Timer = "inspection";

    internal static void AddRefunds(this IServiceCollection services) =>
        services.AddHttpContextAccessor().AddSingleton<IInboxCaller, QueryCaller>();

    internal static void MapRefunds(this WebApplication app)
    {
        app.MapBackground<Refund>("/refunds");
        app.MapPost("/refunds/enqueue/{text}", async (
            string text, Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.EnqueueAsync(new Refund(text), id, stop)));
        app.MapPost("/runs/retry", async (IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.RetryRunsAsync(new() { State = JobRunState.Failed }, stop)));
        app.MapPost("/inspections/{owner}", async (
            string owner, DateTimeOffset next, IJobScheduler jobs, TimeProvider clock, CancellationToken stop) =>
            Routes.Answer(await jobs.SetTimerAsync(owner, Timer, new Inspect(owner, next), clock.GetUtcNow(), stop)));
    }
}

/// <summary>Reads the caller from the query string, which takes the place of a login.</summary>
internal sealed class QueryCaller(IHttpContextAccessor accessor) : IInboxCaller
{
    public string? Name => accessor.HttpContext?.Request.Query["caller"].FirstOrDefault();
}

/// <summary>A command that always fails. With the text "busy", it waits decades for its retry.</summary>
internal sealed record Refund(string Text) : ICommand;

[Background(Queue = "shipments", FirstPauseSeconds = int.MaxValue, KeepsResult = true)]
internal sealed class RefundHandler : IRequestHandler<Refund>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Refund request, CancellationToken cancellationToken) =>
        request.Text switch
        {
            "busy" => new(CatgaError.Unavailable("The bank is busy.")),
            "invalid" => new(CatgaError.Invalid(
                new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal) { ["Text"] = ["Over 2 €."] })),
            _ => throw new CatgaException(CatgaError.Permanent("The account is closed.")),
        };
}

/// <summary>Writes every member of the failure event into its effect.</summary>
[Background(Queue = "picks")]
internal sealed class RefundFailedHandler(IEffects effects, Trouble trouble) : INotificationHandler<RunFailed<Refund>>
{
    public async ValueTask HandleAsync(RunFailed<Refund> notification, CancellationToken cancellationToken)
    {
        await trouble.CauseAsync(notification.Command.Text, cancellationToken);
        CatgaError error = notification.Error;
        effects.Add(
            "compensated",
            $"{notification.Command.Text}, run {notification.RunId}, attempts {notification.Attempts}, "
            + $"{error.Code}, {error.Message} [{error.Details?["Text"][0]}]");
    }
}

/// <summary>The command of a timer, which sets that timer again. With <c>HasTrouble</c>, it then hangs.</summary>
internal sealed record Inspect(string Owner, DateTimeOffset Next) : ICommand;

[Background(Queue = "exports")]
[NotTransactional]
internal sealed class InspectHandler(ISender sender, IJobScheduler jobs, Trouble trouble, CurrentRun run)
    : IRequestHandler<Inspect>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Inspect request, CancellationToken cancellationToken)
    {
        await jobs.SetTimerAsync(
            request.Owner, Refunds.Timer, new Reschedule(request.Owner, request.Next.AddHours(12)), request.Next,
            cancellationToken).ThrowIfFailedAsync();
        await trouble.CauseAsync("hangs", cancellationToken);
        return await sender.SendAsync(new AddEffect("inspected", $"{request.Owner}, run {run.Id}"), cancellationToken);
    }
}

/// <summary>Sets the timer a third time, which detaches an unfinished run of <see cref="Inspect"/>.</summary>
internal sealed record Reschedule(string Owner, DateTimeOffset Next) : ICommand;

internal sealed class RescheduleHandler(IEffects effects, IJobScheduler jobs) : IRequestHandler<Reschedule>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Reschedule request, CancellationToken cancellationToken)
    {
        effects.Add("rescheduled", request.Owner);
        return jobs.SetTimerAsync(
            request.Owner, Refunds.Timer, new AddEffect("timed", request.Owner), request.Next, cancellationToken);
    }
}
