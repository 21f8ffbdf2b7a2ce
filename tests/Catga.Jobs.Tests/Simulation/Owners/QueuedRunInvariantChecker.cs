using Catga.Background;
using Catga.Cluster;
using Catga.Jobs.Planning;
using Catga.Jobs.Stores;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Enqueues commands for owners and sets timers for them, and checks the rules of their runs.</summary>
/// <remarks>Each run is one <see cref="Send"/>, so the <see cref="OwnershipInvariantChecker"/> checks that it commits at most once.</remarks>
internal sealed class QueuedRunInvariantChecker(SimulationContext world, OwnershipInvariantChecker ledger, SimulationCoverageStatistics<KeyOwnerCoverageCounter> tally)
{
    internal const int Attempts = 4;

    private readonly Dictionary<Send, OwnerRun> _runs = [];
    private readonly Dictionary<Guid, OwnerRun> _byCommandId = [];

    internal InMemoryJobStore Store { get; } = new();

    internal OwnerRun Find(CommandScope commands) => _runs[ledger.FindSend(commands)];

    /// <summary>Adds a run. All firings of a timer have the same command, so only their times tell them apart.</summary>
    internal async Task AddAsync(KeyOwnerSimulatedNode node, Order order, bool isTimer)
    {
        Send send = new(node, order) { IsQueued = true, Failures = world.Chance(0.2) ? world.Choose(1, 1, Attempts) : 0 };
        ledger.Register(send);
        OwnerRun run = _runs[send] = new(send, isTimer ? $"{order.Key} {order.IsWrite}" : null, world.Moment());
        world.Note($"    {send} is {(isTimer ? "set as a timer" : "enqueued")} on {node}");
        IJobScheduler jobs = node.Services.GetRequiredService<IJobScheduler>();
        ICommand<long> command = KeyOwnerCommands.CreateQueued(order);
        try
        {
            // Two firings with the same time and command are the same work.
            DateTimeOffset due = node.Clock.GetUtcNow() + world.UpTo(2) + TimeSpan.FromTicks(send.Number);
            CatgaError? error = run.Timer is { } timer
                ? (await jobs.SetTimerAsync(timer, "timer", command, due)).Error
                : (await jobs.EnqueueAsync(command, order.Id)).Error;
            (run.IsAccepted, run.Answered) = (error is null, world.Moment());
        }
        catch (IOException)
        {
            world.Note($"    {send} may not be stored");
        }
    }

    /// <summary>Records that a worker starts an attempt, or that the attempt reaches an owner.</summary>
    internal void Begin(OwnerRun run, Guid commandId, KeyOwnerState? owner)
    {
        world.Note($"    {run.Send} {(owner is null ? "is attempted" : $"reaches {owner}")}");
        world.Require((run.CommandId ??= commandId) == commandId, $"The attempts of {run.Send} have different command IDs.");
        if (!_byCommandId.TryAdd(commandId, run))
            world.Require(_byCommandId[commandId] == run, $"{run.Send} has the command ID of {_byCommandId[commandId].Send}.");
        if (owner is null && run.Send is { Order.IsWrite: true, Effect: not null })
            tally.Add(KeyOwnerCoverageCounter.AttemptsAfterCommit);
        if (owner is not null && (run.FirstOwner ??= owner) != owner)
            tally.Add(KeyOwnerCoverageCounter.AttemptsOnNextOwner);
    }

    internal void End(OwnerRun run, CatgaError? error)
    {
        world.Note($"    The attempt of {run.Send} returns {error?.Code ?? "a success"}");
        if (error?.Code == ClusterErrorCodes.NoOwner)
            tally.Add(KeyOwnerCoverageCounter.AttemptsWithoutOwner);
    }

    internal async ValueTask<bool> SaveAsync(KeyOwnerSimulatedNode node, JobChanges changes)
    {
        if (!await Store.SaveAsync(changes))
            return false;

        foreach (JobRun stored in changes.Runs)
        {
            OwnerRun run = _runs[ledger.FindSend(stored.Headers!)];
            world.Note($"    {node} stores {run.Send}: {stored.State}, {stored.Starts} starts, {stored.Failures} failures");
            if (run.Stored?.State == JobRunState.Running && stored.Error == JobPlanner.EndedInTheMiddle
                && stored.State != JobRunState.Running && stored.Starts == run.Stored.Starts)
            {
                tally.Add(KeyOwnerCoverageCounter.RescuedRuns);
            }

            run.Stored = stored;
            if (stored.State == JobRunState.Succeeded)
                CheckSuccess(run);
        }

        return true;
    }

    /// <summary>Waits until all runs have ended, and checks that none is lost.</summary>
    internal async Task CheckRestAsync()
    {
        for (TimeSpan end = world.Time.Now + TimeSpan.FromMinutes(5); await FindOpenAsync() is { } open;)
        {
            world.Require(world.Time.Now < end, $"After the faults, {ledger.FindSend(open.Headers!)} stays {open.State}.");
            await world.PassAsync(TimeSpan.FromSeconds(1));
        }

        foreach (OwnerRun run in _runs.Values)
        {
            if (run.Stored is { State: JobRunState.Failed } failed)
            {
                tally.Add(KeyOwnerCoverageCounter.FailedRuns);
                world.Require(
                    failed.Failures == Attempts || failed.Starts - failed.Failures >= AttemptPolicy.MaxUnknownOutcomes,
                    $"{run.Send} has failed before its last attempt: {failed.Error}");
            }
            else if (run is { IsAccepted: true, HasSucceeded: false })
            {
                world.Require(FiringsOf(run).Any(other => other.Answered > run.Added), $"{run.Send} is lost.");
            }
        }
    }

    private IEnumerable<OwnerRun> FiringsOf(OwnerRun run) =>
        _runs.Values.Where(other => other != run && other.Timer is not null && other.Timer == run.Timer);

    private void CheckSuccess(OwnerRun run)
    {
        world.Require(run.Send.Effect is not null, $"{run.Send} has succeeded without an effect.");
        tally.Add(KeyOwnerCoverageCounter.SucceededRuns);
        if (FiringsOf(run).Any(other => other.HasSucceeded))
            tally.Add(KeyOwnerCoverageCounter.RepeatedFirings);
    }

    private async Task<JobRun?> FindOpenAsync() =>
        (await Store.FindRunsAsync(JobRunState.Waiting, max: 1)).Concat(await Store.FindRunsAsync(JobRunState.Running, max: 1))
            .FirstOrDefault();
}

/// <summary>An enqueued command, or one firing of a timer.</summary>
/// <param name="send">The command and its effect.</param>
/// <param name="timer">The timer; null for an enqueued command.</param>
/// <param name="added">The logical time at which the caller began to add it.</param>
internal sealed class OwnerRun(Send send, string? timer, long added)
{
    internal Send Send => send;

    internal string? Timer => timer;

    internal long Added => added;

    /// <summary>The logical time at which the call returned. A call that has not returned can take effect at any time.</summary>
    internal long Answered { get; set; } = long.MaxValue;

    internal bool IsAccepted { get; set; }

    internal Guid? CommandId { get; set; }

    internal KeyOwnerState? FirstOwner { get; set; }

    /// <summary>The last version in the store. The next firing of a timer can have overwritten it.</summary>
    internal JobRun? Stored { get; set; }

    internal bool HasSucceeded => Stored?.State == JobRunState.Succeeded;
}

/// <summary>Reports the attempts of a run. It runs on the worker, and again on the owner.</summary>
internal sealed class AttemptRecorder<TCommand>(KeyOwnerScenario scenario, CommandScope commands) : IPipelineBehavior<TCommand, long>
    where TCommand : IRequest<long>
{
    public async ValueTask<CatgaResult<long>> HandleAsync<TNext>(TCommand request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TCommand, long>
    {
        (OwnerRun run, KeyOwnerState? owner) = (scenario.Runs.Find(commands), (KeyOwnerState?)commands.Running!.Owner?.State);
        scenario.Runs.Begin(run, commands.Current!.CommandId, owner);
        CatgaResult<long> result = await next.InvokeAsync(request, cancellationToken);
        if (owner is not null)
            return result;

        // The network rarely loses all replies to an attempt, because the sender repeats its request.
        if (result.IsSuccess && scenario.HasFaults && scenario.World.Chance(0.15))
            result = ClusterErrors.OutcomeUnknown(commands.Current.CommandId, "All replies are lost.");
        scenario.Runs.End(run, result.Error);
        return result;
    }
}
