using Catga;
using Catga.Jobs;
using Microsoft.AspNetCore.Builder;

namespace Courier;

/// <summary>Detached timer runs and failure events.</summary>
internal static class Breakdowns
{
    internal static void MapBreakdowns(this WebApplication app)
    {
        app.MapPost("/breakdowns/{tour}", async (
            string tour, Replica replica, IJobScheduler jobs, TimeProvider clock, CancellationToken stop) =>
        {
            ICommand command = replica.Name is Replica.First ? new StallOnFirst(tour) : new StallOnSecond(tour);
            return Routes.Answer(await jobs.SetTimerAsync(tour, "stop", command, clock.GetUtcNow(), stop));
        });
        app.MapDelete("/breakdowns", (Breakdown breakdown) => breakdown.End());
    }
}

/// <summary>Keeps the run of a timer in progress while the other replica continues the tour.</summary>
internal sealed class Breakdown(TimeProvider clock)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void End() => _ended.TrySetResult();

    /// <summary>Sets the timer for the next stop, waits for <see cref="End"/>, and returns an error.</summary>
    public async ValueTask<CatgaResult<Unit>> StallAsync(
        IJobScheduler jobs, string tour, ICommand next, CancellationToken cancellationToken)
    {
        await jobs.SetTimerAsync(tour, "stop", next, clock.GetUtcNow(), cancellationToken).ThrowIfFailedAsync();
        await _ended.Task.WaitAsync(cancellationToken);
        return CatgaError.Permanent("The engine is broken.");
    }
}

internal sealed record StallOnFirst(string Tour) : ICommand;

internal sealed record StallOnSecond(string Tour) : ICommand;

[Background(Queue = Replica.First)]
[NotTransactional]
internal sealed class StallOnFirstHandler(Breakdown breakdown, IJobScheduler jobs) : IRequestHandler<StallOnFirst>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(StallOnFirst request, CancellationToken cancellationToken) =>
        breakdown.StallAsync(jobs, request.Tour, new LoadOnSecond(request.Tour, Left: 1), cancellationToken);
}

[Background(Queue = Replica.Second)]
[NotTransactional]
internal sealed class StallOnSecondHandler(Breakdown breakdown, IJobScheduler jobs) : IRequestHandler<StallOnSecond>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(StallOnSecond request, CancellationToken cancellationToken) =>
        breakdown.StallAsync(jobs, request.Tour, new LoadOnFirst(request.Tour, Left: 1), cancellationToken);
}

// Each replica handles the failure event that the other one has stored.
[Background(Queue = Replica.Second)]
internal sealed class FailedOnFirstHandler(Journal journal) : INotificationHandler<RunFailed<StallOnFirst>>
{
    public ValueTask HandleAsync(RunFailed<StallOnFirst> notification, CancellationToken cancellationToken)
    {
        _ = journal.Add($"{notification.Command.Tour}: {notification.Error.Code}");
        return default;
    }
}

[Background(Queue = Replica.First)]
internal sealed class FailedOnSecondHandler(Journal journal) : INotificationHandler<RunFailed<StallOnSecond>>
{
    public ValueTask HandleAsync(RunFailed<StallOnSecond> notification, CancellationToken cancellationToken)
    {
        _ = journal.Add($"{notification.Command.Tour}: {notification.Error.Code}");
        return default;
    }
}
