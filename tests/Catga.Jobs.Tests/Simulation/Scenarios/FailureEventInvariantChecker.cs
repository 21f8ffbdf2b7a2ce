using Catga.Jobs.Planning;
using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Checks the invariants of a command that has failure events.</summary>
internal sealed class FailureEventInvariantChecker(SimulationContext world, TrackedFailureEventCommand payment, Effect[] effects, IReadOnlyList<JobRun> runs)
{
    private JobRun? Run { get; } = runs.SingleOrDefault(run => !run.IsDelivery && JobInvariantChecker.IsOf(run, payment.Number));

    private bool HasFailed => Run?.State == JobRunState.Failed;

    private bool IsDiscarded =>
        Run is null && !payment.Attempts.IsEmpty && payment.Calls.Any(call => call is { Verb: Verb.Discard, IsAccepted: not false });

    private bool AllowsRetry => payment.Kind == PaymentKind.Transfer;

    internal async Task CheckAsync(IJobScheduler jobs, SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
    {
        int[] events = Array.ConvertAll(FailureEventHandlers.Handlers, CountEvents);
        int own = effects.Count(effect => effect.Handler == nameof(TrackedFailureEventCommand));
        world.Require(Run is not null || IsDiscarded || !payment.Calls.Any(call => call is { Verb: Verb.Add, IsAccepted: true }), $"{payment} is lost.");
        world.Require(own == (Run?.State == JobRunState.Succeeded ? 1 : 0), $"{payment} has {own} effects, and is {Run?.State}.");
        world.Require(AllowsRetry || CountRetries(isAccepted: true) == 0, $"{payment} was retried after its failure event.");

        // Each retry follows a final failure. A retry call that did not return may or may not have taken effect.
        int least = (HasFailed || IsDiscarded ? 1 : 0) + CountRetries(isAccepted: true);
        int most = least + (AllowsRetry ? CountRetries(isAccepted: null) : 0);
        world.Require(own == 0 || most > 0 || payment.Events.IsEmpty, $"{payment} has both an effect and a failure event.");
        world.Require(most > 0 || payment.Events.IsEmpty, $"{payment} has a failure event without a final failure.");
        world.Require(
            events.All(count => count == events[0] && count >= least && count <= most),
            $"{payment} has {least} to {most} final failures, but its handlers have {string.Join(" and ", events)} events.");
        CheckStopEvents(tally);
        if (Run is not { } run)
            return;

        world.Require(payment.Events.All(each => each.RunId == run.Id), $"An event of {payment} names another run.");
        if (HasFailed && most == 1)
            CheckContent(run, tally);
        if (HasFailed && !AllowsRetry)
            await CheckRefusalAsync(jobs, run, tally);
        tally.AddIf(payment.Events.Count > events.Sum(), JobSimulationCoverageCounter.RepeatedDeliveries);
        tally.AddIf(events[0] > 1, JobSimulationCoverageCounter.FurtherFailures);
        tally.AddIf(events[0] > 0 && own > 0, JobSimulationCoverageCounter.SuccessfulRetries);
    }

    private void CheckStopEvents(SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
    {
        int[] events = Array.ConvertAll(FailureEventHandlers.StopHandlers, CountEvents);
        int expected = Run?.State == JobRunState.Cancelled || (IsDiscarded && AllowsRetry) ? 1 : 0;
        world.Require(
            events.All(count => count == expected),
            $"{payment} needs {expected} stop events, but its handlers have {string.Join(" and ", events)}.");
        tally.AddIf(expected > 0, IsDiscarded ? JobSimulationCoverageCounter.DiscardedRuns : JobSimulationCoverageCounter.StoppedRuns);
    }

    private int CountRetries(bool? isAccepted) => payment.Calls.Count(call => call.Verb == Verb.Retry && call.IsAccepted == isAccepted);

    // A delivery can itself fail permanently, if crashes caused by other work interrupt it three times.
    private int CountEvents(string handler) => effects.Count(effect => effect.Handler == handler) + runs.Count(run =>
        run.State == JobRunState.Failed && run.Message.EndsWith($"#{handler}", StringComparison.Ordinal)
        && run.Starts - run.Failures >= 3 && run.Content.Contains($":{payment.Number}}}", StringComparison.Ordinal));

    private void CheckContent(JobRun run, SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
    {
        bool isPermanent = run.Error!.Contains(FailureEventHandlers.Refusal, StringComparison.Ordinal);
        world.Require(
            payment.Events.All(each => each.Attempts == run.Starts && run.Error.Contains(each.Error.Message, StringComparison.Ordinal)
                && isPermanent == (each.Error.Code == CatgaErrorCodes.Permanent)),
            $"The event of {payment} does not describe its failure after {run.Starts} attempts: {run.Error}");
        tally.Add(isPermanent ? JobSimulationCoverageCounter.PermanentErrors
            : run.Error == JobPlanner.EndedInTheMiddle ? JobSimulationCoverageCounter.CrashedRuns
            : JobSimulationCoverageCounter.ExhaustedRuns);
    }

    private async Task CheckRefusalAsync(IJobScheduler jobs, JobRun run, SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
    {
        world.Require(
            (await jobs.RetryRunAsync(run.Id)).Error?.Code == CatgaErrorCodes.Conflict
            && (await jobs.StartRunAsync(run.Id)).Error?.Code == CatgaErrorCodes.Conflict
            && await jobs.RetryRunsAsync(new() { Id = run.Id }) is { IsSuccess: true, Value: 0 },
            $"{payment} can be retried after its failure event.");
        tally.Add(JobSimulationCoverageCounter.RefusedRetries);
    }
}
