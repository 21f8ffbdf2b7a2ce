using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Checks the invariants of a batch.</summary>
internal sealed class BatchInvariantChecker(SimulationContext world, TrackedBatch batch, ILookup<int, Effect> effects, IReadOnlyList<JobRun> runs)
{
    internal async Task CheckAsync(IJobScheduler jobs, SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
    {
        Call[] starts = [.. batch.Calls.Where(call => call is { Verb: Verb.Add, IsAccepted: not false })];
        Effect[] ofItems = [.. batch.Items.SelectMany(item => effects[item])];
        Effect[] ofFinal = [.. effects[batch.Number]];
        if (await jobs.GetBatchAsync(batch.Id) is not { IsSuccess: true, Value: var status })
        {
            world.Require(starts.All(start => start.IsAccepted is null) && ofItems is [] && ofFinal is [], $"{batch} is lost.");
            return;
        }

        // The final command can fail like any run, if three crashes interrupt it.
        bool hasCrashed = runs.Any(run => run.Id == status.FinalRunId && run.State == JobRunState.Failed && run.Starts - run.Failures >= 3);
        int stopped = runs.Count(run => run.State == JobRunState.Cancelled && batch.Items.Any(item => JobInvariantChecker.IsOf(run, item)));
        world.Require(starts.Length > 0, $"{batch} was refused or rolled back, and exists.");
        world.Require(ofFinal.Length == (hasCrashed ? 0 : 1), $"{batch} has {ofFinal.Length} final effects.");
        world.Require(ofItems.DistinctBy(effect => effect.Number).Count() == ofItems.Length, $"An item of {batch} has two effects.");
        world.Require(ofFinal.All(final => ofItems.All(item => item.Ended < final.Began)), $"{batch} has ended before an item.");
        world.Require(stopped == 0 || status.IsStopRequested, $"{batch} has stopped an item without a request.");
        world.Require(
            batch.Reports.Append(status).All(each => (each.Pending, each.Succeeded, each.Stopped, each.Failed)
                == (0, ofItems.Length, stopped, batch.Items.Length - ofItems.Length - stopped)),
            $"{batch} has {ofItems.Length} effects and {stopped} stopped items, but reports {status}.");
        tally.AddIf(status.Failed > 0, JobSimulationCoverageCounter.BatchesWithFailures);
        tally.AddIf(stopped > 0, JobSimulationCoverageCounter.StoppedBatches);
        tally.AddIf(starts.Length > 1, JobSimulationCoverageCounter.RepeatedBatches);
    }
}
