using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Checks the invariants of a self-renewing timer.</summary>
/// <remarks>
/// A transactional firing is done when its effect is committed, and its call of <c>SetTimerAsync</c> counts only then.
/// Any other firing is done when its handler returns, and its call counts like that of any caller.
/// </remarks>
internal sealed class TimerChainInvariantChecker(SimulationContext world, ChainedTimer timer, ILookup<int, Effect> effects, IReadOnlyList<JobRun> runs)
{
    /// <summary>The firings whose calls do not depend on a handler's commit, except those that were rejected.</summary>
    private TimerFiring[] Direct { get; } =
        [.. timer.Firings.Where(firing => firing.Set.IsAccepted != false && (firing.Setter is null || !timer.IsTransactional))];

    private TimerChange[] Cancellations { get; } = [.. timer.Cancellations.Where(change => change.IsAccepted != false)];

    private IEnumerable<TimerChange> CertainChanges =>
        Direct.Where(firing => !MayBeIgnored(firing)).Select(firing => firing.Set).Concat(Cancellations);

    internal void Check(SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
    {
        foreach (TimerFiring firing in timer.Firings)
        {
            CheckNotLost(firing);
            CheckNotDoubled(firing);
            CheckNotReplaced(firing);
            CheckNotRevived(firing);
            Count(firing, tally);
        }

        CheckNoFork();
        CheckNoStop();
    }

    private static bool IsLong(TimerFiring firing) => firing is { Timer.SetsFirst: true, IsLast: false } && firing.Duration > firing.Timer.Period;

    private bool IsCommitted(FiringAttempt attempt) => effects[attempt.Firing.Number].Any(effect => effect.Began == attempt.Began);

    private IEnumerable<FiringAttempt> Successes(TimerFiring firing) =>
        firing.Attempts.Where(attempt => timer.IsTransactional ? IsCommitted(attempt) : attempt.Finished is not null);

    /// <summary>Whether the firing was stored; null if its caller does not know.</summary>
    private bool? IsSet(TimerFiring firing) =>
        timer.IsTransactional && firing.Setter is { } setter ? IsCommitted(setter) : MayBeIgnored(firing) ? null : firing.Set.IsAccepted;

    // A handler's call has no effect if another change has detached, rescheduled or canceled the handler's firing.
    private bool MayBeIgnored(TimerFiring firing) => firing.Setter is { Firing: var parent }
        && Direct.Where(other => other != parent && other != firing).Select(other => other.Set).Concat(Cancellations)
            .Any(change => change.Ended > parent.Set.Began && change.Began < firing.Set.Ended);

    // With several attempts, another one can have completed the firing before the change.
    private void CheckNotRevived(TimerFiring firing) => world.Require(
        firing.Attempts.IsEmpty || firing.Setter is not { Firing: { Attempts.Count: 1 } parent }
        || !Direct.Where(other => other.Setter is null).Select(other => other.Set).Concat(Cancellations)
            .Any(change => change.IsAccepted == true && parent.Set.Ended < change.Began && change.Ended < firing.Set.Began),
        $"{firing} has undone a move or a cancellation.");

    private bool HasFailed(TimerFiring firing) => runs.Any(run => run.State == JobRunState.Failed && JobInvariantChecker.IsOf(run, firing.Number));

    // A change replaces a firing that was set before it, but a firing's own successors must not replace it.
    private void CheckNotLost(TimerFiring firing)
    {
        if ((IsSet(firing) != true && firing.Attempts.IsEmpty) || Successes(firing).Any() || HasFailed(firing))
            return;

        // As with a recurring job, the next run replaces the retry of a failed attempt. A crash is not such a failure.
        if (firing.Attempts.Any(attempt => attempt.HasFailed) && Direct.Any(other => other.Chain.SkipLast(2).Contains(firing)))
            return;

        world.Require(
            Direct.Where(other => !other.Chain.Contains(firing)).Select(other => other.Set).Concat(Cancellations)
                .Any(change => change.Ended > firing.Set.Began),
            firing.Attempts.LastOrDefault()?.IsCanceled == true
                ? $"{firing} was canceled and not repeated, although only its successors have set the timer."
                : $"{firing} is lost.");
    }

    // Without a transaction, a finished handler may start again only after a cancellation or the loss of its run.
    private void CheckNotDoubled(TimerFiring firing)
    {
        int[] attempts = [.. Successes(firing).Where(attempt => !attempt.IsCanceled).Select(attempt => attempt.Number)];
        world.Require(effects[firing.Number].Count() <= 1 && attempts.Distinct().Count() == attempts.Length, $"{firing} is doubled.");
        world.Require(IsSet(firing) != false || firing.Attempts.IsEmpty, $"{firing} was refused or rolled back, and has run.");
        world.Require(
            timer.Firings.SelectMany(other => other.Attempts)
                .All(other => firing.Attempts.All(own => (own.RunId == other.RunId) == (other.Firing == firing))),
            $"The run ID of {firing} changes, or another firing has it too.");
    }

    private void CheckNotReplaced(TimerFiring firing)
    {
        // A transactional firing cannot commit after its chain was replaced, even if its handler has started.
        TimerChange set = timer.IsTransactional ? firing.Chain.First().Set : firing.Set;
        foreach (TimerChange change in CertainChanges.Where(change => set.Ended < change.Began))
        {
            world.Require(
                (change.AnsweredAt >= firing.Due || firing.Attempts.IsEmpty) && effects[firing.Number].All(effect => effect.Ended < change.Ended),
                $"{firing} has run after it was moved or canceled.");
        }
    }

    private void CheckNoFork()
    {
        // Of two calls that have returned before either firing is due, one has replaced the other.
        TimerFiring[] begun = [.. Direct.Where(firing => !firing.Attempts.IsEmpty)];
        foreach ((TimerFiring one, TimerFiring other) in from one in begun from other in begun where one.Number < other.Number select (one, other))
        {
            world.Require(
                new[] { one.Set.AnsweredAt, other.Set.AnsweredAt }.Max() >= new[] { one.Due, other.Due }.Min(),
                $"The chain forks into {one} and {other}.");
        }

        Effect[] line = [.. timer.Firings.SelectMany(firing => effects[firing.Number]).OrderBy(effect => effect.Began)];
        world.Require(line.Zip(line.Skip(1)).All(pair => pair.First.Ended < pair.Second.Began), $"Two firings of the {timer} overlap.");
    }

    // Concurrent calls may replace each other's firings, but one of their chains must continue.
    private void CheckNoStop()
    {
        if (Direct.LastOrDefault(firing => firing is { Setter: null, Set.IsAccepted: true })?.Set is not { } start)
            return;

        world.Require(
            timer.Firings.Any(firing => HasFailed(firing) || (firing.IsLast && Successes(firing).Any(each => each.Finished > start.Began)))
            || Cancellations.Any(change => change.Ended > start.Began),
            $"The chain of the {timer} has stopped.");
    }

    private void Count(TimerFiring firing, SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
    {
        if (Successes(firing).Any())
        {
            tally.AddIf(firing.IsLast,
                timer.IsTransactional ? JobSimulationCoverageCounter.TransactionalChains : JobSimulationCoverageCounter.NontransactionalChains);
            tally.AddIf(IsLong(firing), timer.IsTransactional ? JobSimulationCoverageCounter.LongTransactionalFirings : JobSimulationCoverageCounter.LongNontransactionalFirings);
            tally.AddIf(timer.Firings.Count(next => next.Setter?.Firing == firing) > 1, JobSimulationCoverageCounter.RepeatedFirings);
        }
        else if (IsSet(firing) == true)
        {
            bool isCanceled = Cancellations.Any(change => change.Began > firing.Set.Began);
            bool isMoved = Direct.Any(other => other.Setter is null && other.Set.Began > firing.Set.Began);
            tally.AddIf(
                isCanceled != isMoved, isCanceled ? JobSimulationCoverageCounter.CanceledFirings : JobSimulationCoverageCounter.MovedFirings);
            tally.AddIf((isCanceled || isMoved) && !firing.Attempts.IsEmpty, JobSimulationCoverageCounter.LateChanges);
        }
    }
}
