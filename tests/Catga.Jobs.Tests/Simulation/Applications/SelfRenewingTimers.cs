using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Applications;

internal sealed record Renew(int Number) : ICommand;

/// <summary>Like <see cref="Renew"/>, but without a transaction.</summary>
internal sealed record Poll(int Number) : ICommand;

/// <summary>Sets and cancels the self-renewing timers, and records each call.</summary>
internal sealed class SelfRenewingTimers(SimulatedProcess replica, IJobScheduler jobs, TimeProvider clock, CurrentRun run)
{
    private const string Name = "chain";

    private SimulationContext World => replica.World;

    internal async Task<CatgaError?> SetAsync(ChainedTimer timer, FiringAttempt? setter)
    {
        TimerFiring firing = new(World.NextNumber(), timer, setter, clock.GetUtcNow() + timer.Period, new(World.Moment()))
        {
            Duration = World.UpTo(World.Choose(0.2, 0.2, 6)),
            FailsOnce = World.Chance(0.1),
        };
        timer.Firings.Enqueue(World.Firings[firing.Number] = firing);
        World.Note($"{replica} sets {firing} in {timer.Period.TotalSeconds} s");
        ICommand command = timer.IsTransactional ? new Renew(firing.Number) : new Poll(firing.Number);
        CatgaResult<Unit> result = await jobs.SetTimerAsync(timer.Name, Name, command, firing.Due);
        return firing.Set.Answer(result.Error, World.Moment(), clock.GetUtcNow());
    }

    internal async Task<CatgaError?> CancelAsync(ChainedTimer timer)
    {
        TimerChange change = new(World.Moment());
        timer.Cancellations.Enqueue(change);
        CatgaResult<Unit> result = await jobs.CancelTimerAsync(timer.Name, Name);
        return change.Answer(result.Error, World.Moment(), clock.GetUtcNow());
    }

    internal async Task<FiringAttempt> FireAsync(int number, CancellationToken cancellationToken)
    {
        TimerFiring firing = World.Firings[number];
        FiringAttempt attempt = new(firing, World.Moment(), run.Id!.Value, run.Attempt);
        firing.Attempts.Enqueue(attempt);
        World.Note($"{replica} begins {firing}");
        World.Require(clock.GetUtcNow() >= firing.Due, $"{firing} begins before its time.");
        await using CancellationTokenRegistration watch = cancellationToken.Register(() =>
        {
            attempt.IsCanceled = true;
            World.Note($"{replica} cancels {firing}");
        });
        try
        {
            await WorkAsync(attempt, cancellationToken);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            attempt.HasFailed = true;
            throw;
        }

        attempt.Finished = World.Moment();
        World.Note($"{replica} returns from {firing}");
        return attempt;
    }

    private async Task WorkAsync(FiringAttempt attempt, CancellationToken cancellationToken)
    {
        TimerFiring firing = attempt.Firing;
        if (firing.Timer.SetsFirst)
            await SetNextAsync(attempt);

        // If the handler ignores its token, only the transaction stops a rescheduled firing from taking effect.
        await replica.WaitAsync(firing.Duration, firing.Timer.IsTransactional && World.Chance(0.5) ? default : cancellationToken);
        if (!firing.Timer.SetsFirst)
            await SetNextAsync(attempt);
        if (firing is { FailsOnce: true, Attempts.Count: 1 })
            throw new SimulatedHandlerException();
    }

    private async Task SetNextAsync(FiringAttempt attempt)
    {
        if (!attempt.Firing.IsLast && await SetAsync(attempt.Firing.Timer, attempt) is { } error)
            throw new InvalidOperationException($"The timer cannot be set: {error}");
    }
}

[Background(FirstPauseSeconds = 1)]
internal sealed class RenewHandler(SelfRenewingTimers chains, IEffects effects) : IRequestHandler<Renew>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Renew request, CancellationToken cancellationToken)
    {
        FiringAttempt attempt = await chains.FireAsync(request.Number, cancellationToken);
        effects.Add(new(nameof(Renew), request.Number, attempt.Began, attempt.Finished!.Value));
        return Unit.Value;
    }
}

[Background(FirstPauseSeconds = 1)]
[NotTransactional]
internal sealed class PollHandler(SelfRenewingTimers chains) : IRequestHandler<Poll>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Poll request, CancellationToken cancellationToken)
    {
        _ = await chains.FireAsync(request.Number, cancellationToken);
        return Unit.Value;
    }
}
