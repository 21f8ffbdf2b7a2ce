using Catga.Background;
using Catga.Jobs.Batches;
using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Checks the invariants of every history, using only the call results, the committed effects and the runs.</summary>
/// <remarks>Effects are never undone and have logical timestamps, so one check at the end covers the whole history.</remarks>
internal sealed class JobInvariantChecker(SimulationContext world, ProcessFaultInjector fleet, SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
{
    internal required bool HasOnlyPoison { get; init; }

    // Only some seeds wait for the health check, because its two-minute threshold is longer than the rest of a history.
    private bool AwaitsHealth => world.Seed % 5 == 0;

    private IServiceProvider Services => fleet.Serving[0].Services;

    /// <summary>Describes unfinished work. It ignores work that no process can handle, if the health check reports that work.</summary>
    internal async Task<string?> FindOpenWorkAsync()
    {
        if (fleet.Serving.Length == 0 || (await Services.GetRequiredService<IOutboxOperations>().GetStatusAsync()).Pending > 0)
            return "the outbox";

        foreach (JobRun run in (JobRun[])[.. await FindAsync(JobRunState.Waiting), .. await FindAsync(JobRunState.Running)])
        {
            // A batch stays open for as long as its final command has failed.
            if (BatchRuns.IsBatch(run) && BatchRuns.ReadStatus(run).FinalRunId is { } final
                && (await FindAsync(JobRunState.Failed)).Any(failed => failed.Id == final))
            {
                continue;
            }

            if (run.State == JobRunState.Running || run.Message.Split('#') is not [_, var handler] || HasHandler(handler)
                || (AwaitsHealth && !(await ReadHealthAsync(fleet.Serving[0])).Contains($"#{handler}", StringComparison.Ordinal)))
            {
                return $"{run.Message} {run.Content}, which is {run.Stage}";
            }
        }

        return null;
    }

    internal async Task CheckAsync(Effect[] effects, IEnumerable<ChainedTimer> timers)
    {
        IReadOnlyList<JobRun> runs = await FindAsync(state: null);
        ILookup<int, Effect> ofWork = effects.ToLookup(effect => effect.Number);
        foreach (TrackedWorkItem work in world.Assignments.Values)
        {
            Call[] adds = [.. work.Calls.Where(call => call is { Verb: Verb.Add or Verb.AddOtherCommand, IsAccepted: not false })];
            world.Require(adds.Length > 0 || work.Attempts.IsEmpty, $"{work} was refused or rolled back, and has run.");
            if (work.Kind == Kind.Event)
                CheckEvent(work, [.. ofWork[work.Number]], runs);
            else if (work.Kind == Kind.Timer)
                CheckTimer(work, [.. ofWork[work.Number]], runs);
            else
                CheckId(work, adds, [.. ofWork[work.Number]], [.. runs.Where(run => run.Id == work.Id)]);
            if (work.Kind == Kind.Export)
                await CheckResultAsync(work, ofWork[work.Number].SingleOrDefault(effect => effect.Handler == nameof(Export)));
        }

        foreach (ChainedTimer timer in timers)
            new TimerChainInvariantChecker(world, timer, ofWork, runs).Check(tally);
        foreach (TrackedFailureEventCommand payment in world.Payments.Values)
            await new FailureEventInvariantChecker(world, payment, [.. ofWork[payment.Number]], runs).CheckAsync(Services.GetRequiredService<IJobScheduler>(), tally);
        foreach (TrackedBatch batch in world.Batches.Values)
            await new BatchInvariantChecker(world, batch, ofWork, runs).CheckAsync(Services.GetRequiredService<IJobScheduler>(), tally);

        // A claim can be slow to reach the store, but the claim after the next one is sent a whole interval later.
        TimeSpan[] claims = [.. world.LimitedClaims];
        world.Require(
            claims.Index().All(first => claims.Index().Skip(first.Index + 2)
                .All(last => last.Item - first.Item >= SimulatedApplication.Interval * (last.Index - first.Index - 1))),
            "A queue exceeds its rate limit.");

        CheckLimit(effects.Where(effect => effect.Handler == nameof(Tick)), 1, "Two runs of the job overlap.");
        CheckLimit(effects.Where(effect => effect.Handler == nameof(Limited)), SimulatedApplication.Total, "A queue exceeds its total limit.");
        foreach (IGrouping<(string, string), Effect> line in effects
            .Where(each => each.Handler == nameof(Keyed) || world.Assignments.GetValueOrDefault(each.Number)?.Kind == Kind.Event)
            .GroupBy(effect => (effect.Handler, world.Assignments[effect.Number].Key)))
        {
            CheckOrder([.. line]);
        }

        world.Require(
            !HasOnlyPoison || runs.All(run => run.State != JobRunState.Failed || run.Starts - run.Failures < 3
                || world.Assignments.Values.Any(work => work.KillsProcess && (work.Id == run.Id || Delivers(run, work, "Invoice")))),
            "A run has failed because another one kills its process.");
    }

    internal static bool IsOf(JobRun run, int number) => run.Content.EndsWith($":{number}}}", StringComparison.Ordinal);

    private static bool Delivers(JobRun run, TrackedWorkItem work, string handler) => run.Message.EndsWith($"#{handler}", StringComparison.Ordinal) && IsOf(run, work.Number);

    private static bool IsUntouched(TrackedWorkItem work) =>
        !work.Calls.Any(call => call is { Verb: Verb.Stop or Verb.Retry, IsAccepted: not false });

    private static bool IsOther(JobRun run) => run.Message.EndsWith(nameof(Other), StringComparison.Ordinal);

    private void CheckId(TrackedWorkItem work, Call[] adds, Effect[] effects, JobRun[] runs)
    {
        // A stop request ends only one run.
        world.Require(
            effects.Length < Math.Max(1, runs.Length)
            || !work.CallsOf(Verb.Stop).Any(stop => stop.IsAccepted == true && adds.All(add => add.Ended < stop.Began)),
            $"{work} was stopped, and has an effect.");

        world.Require(effects.Length <= 1 && runs.Length <= 1, $"{work} has {effects.Length} effects and {runs.Length} runs.");
        if (runs is not [var run])
        {
            world.Require(adds.All(add => add.IsAccepted is null) && effects.Length == 0, $"{work} is lost.");
            return;
        }

        bool hasSucceeded = run.State == JobRunState.Succeeded;
        world.Require(!hasSucceeded || effects.Length == 1 || work.IsFinished, $"{work} has succeeded without doing its work.");
        world.Require(hasSucceeded || effects.Length == 0, $"{work} has an effect, and is {run.State}.");
        if (!IsUntouched(work))
            return;

        bool isOther = IsOther(run);
        world.Require(
            adds.All(add => add.IsAccepted is null || isOther == (add.Verb == Verb.AddOtherCommand)),
            $"Two different commands were accepted with the id of {work}.");
        int attempts = work.Kind == Kind.Mail ? 1 : SimulatedApplication.Attempts;
        world.Require(
            hasSucceeded || (run.State == JobRunState.Failed && (run.Failures >= attempts || run.Starts - run.Failures >= 3)),
            $"{work} is {run.State} before its last attempt: {run.Error}");
        world.Require(
            isOther || work.Kind is Kind.Plain or Kind.Pages || run.Failures + (hasSucceeded ? 1 : 0) <= attempts,
            $"{work} has too many attempts.");
        world.Require(
            isOther || work.Kind != Kind.Mail || work.Attempts.Count <= 1,
            $"{work} has one attempt, and has begun twice.");
    }

    private async Task CheckResultAsync(TrackedWorkItem work, Effect? effect)
    {
        CatgaResult<long> result = await Services.GetRequiredService<IJobScheduler>().GetResultAsync<long>(work.Id);
        world.Require(
            effect is null ? !result.IsSuccess : result.IsSuccess && result.Value == effect.Began,
            $"The result of {work} is {result}, but its effect is {effect}.");
        world.Require(work.AwaitedResults.All(value => value == effect?.Began), $"A caller has a result of {work} that was not committed.");
    }

    private void CheckTimer(TrackedWorkItem work, Effect[] effects, IReadOnlyList<JobRun> runs)
    {
        world.Require(effects.Length <= 1, $"{work} has {effects.Length} effects.");
        if (work.CallsOf(Verb.Add).SingleOrDefault() is not { IsAccepted: true } set)
            return;

        Call[] changes =
        [
            .. world.Assignments.Values.Where(other => other.Kind == Kind.Timer && other.Key == work.Key).SelectMany(other => other.Calls)
                .Where(call => !ReferenceEquals(call, set) && call is { Verb: Verb.Add or Verb.CancelTimer, IsAccepted: not false }),
        ];
        world.Require(
            !effects.Any(effect => changes.Any(change => set.Ended < change.Began && change.EndedMoment < effect.Ended)),
            $"{work} has taken effect after it was moved or canceled.");
        world.Require(
            effects.Length == 1 || changes.Any(change => change.Ended >= set.Began)
            || runs.Any(run => run.State == JobRunState.Failed && IsOf(run, work.Number)),
            $"{work} is lost.");
    }

    private void CheckEvent(TrackedWorkItem work, Effect[] effects, IReadOnlyList<JobRun> runs)
    {
        world.Require(effects.DistinctBy(each => each.Handler).Count() == effects.Length, $"{work} has two effects of one handler.");
        foreach (string handler in work.CallsOf(Verb.Add).Any(call => call.IsAccepted == true) ? work.DueHandlers : [])
        {
            world.Require(
                effects.Any(effect => effect.Handler == handler) || runs.Any(run => Delivers(run, work, handler)
                    && run.State is JobRunState.Failed or JobRunState.Waiting),
                $"{work} has not reached {handler}.");
        }
    }

    // A handler that committed must have held its run from start to end.
    private void CheckLimit(IEnumerable<Effect> effects, int limit, string violation)
    {
        Effect[] all = [.. effects];
        world.Require(all.All(one => all.Count(other => other.Began <= one.Began && one.Began < other.Ended) <= limit), violation);
    }

    private void CheckOrder(Effect[] line)
    {
        CheckLimit(line, 1, $"Two runs of {line[0].Handler} with one key overlap.");
        foreach ((Effect first, Effect second) in from one in line from other in line where one.Began > other.Began select (one, other))
        {
            (TrackedWorkItem earlier, TrackedWorkItem later) = (world.Assignments[first.Number], world.Assignments[second.Number]);

            // A repeated delivery can bring an event to a handler that did not exist at the first one.
            bool predatesHandler = earlier.Kind == Kind.Event && !earlier.DueHandlers.Contains(first.Handler);
            world.Require(
                !IsUntouched(earlier) || predatesHandler
                || !earlier.CallsOf(Verb.Add).Any(add => add.IsAccepted == true && later.Calls.All(call => add.Ended < call.Began)),
                $"{later} has overtaken {earlier} in {first.Handler}.");
        }
    }

    private bool HasHandler(string name) =>
        FailureEventHandlers.Handlers.Contains(name) || FailureEventHandlers.StopHandlers.Contains(name) || fleet.Serving.Any(replica => VersionedEventHandlers.Of(replica.Release).Contains(name));

    internal static async Task<string> ReadHealthAsync(SimulatedProcess replica)
    {
        StalledWorkMonitor monitor = replica.Services.GetRequiredService<StalledWorkMonitor>();
        return (await monitor.CheckHealthAsync(new() { Registration = new("work", monitor, HealthStatus.Degraded, []) })).Description!;
    }

    private async Task<IReadOnlyList<JobRun>> FindAsync(JobRunState? state) =>
        (await Services.GetRequiredService<IJobScheduler>().FindRunsAsync(new() { State = state, Max = 1_000 })).GetValueOrThrow();
}
