using Catga.Background;
using Catga.Jobs.Execution;
using Catga.Jobs.Migration;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Scheduling;

/// <summary>Stores the declared jobs, and turns due jobs into runs. One process does this.</summary>
internal sealed class Scheduler(
    IRunStore store,
    DeclaredJobs declared,
    DueJobPlanner planner,
    JobWriter writer,
    UnqueuedRunMover mover,
    CustomJobStoreImporter importer,
    ActiveRuns activeRuns,
    JobSignals signals,
    StalledWorkMonitor monitor,
    TimeProvider clock)
{
    // Without PostgreSQL or a cluster, another process can change a job without waking this one.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromSeconds(5);

    private readonly JobSignal _signal = signals.Of("");

    internal StallTracker Progress { get; } = monitor.Watch("jobs");

    /// <summary>Plans jobs until this process stops being the scheduler.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        Progress.Begin();
        try
        {
            if (store is not ISharedJobStore)
                await importer.ImportAsync(cancellationToken).ConfigureAwait(false);
            await declared.SaveAsync(store, declared.Names, cancellationToken).ConfigureAwait(false);
            for (DateTimeOffset nextMove = default; !activeRuns.IsStopping;)
            {
                cancellationToken.ThrowIfCancellationRequested();
                Progress.Begin();
                Task change = _signal.Changed.Next;
                if (_signal.TakeStoreChanged() || clock.GetUtcNow() >= nextMove)
                {
                    await mover.MoveAsync(includesRunning: true, cancellationToken).ConfigureAwait(false);
                    nextMove = clock.GetUtcNow() + MaxSleep;
                }

                DateTimeOffset next = await PlanAsync(cancellationToken).ConfigureAwait(false);
                Progress.MarkIdle();

                await change.WaitUntilAsync(next, clock, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (activeRuns.IsStopping && store.FindRefusal(failure) is not null)
        {
            // The host can stop the replicated store before the scheduler, whose own stop follows.
        }

        Progress.MarkIdle();
        await Task.Delay(Timeout.InfiniteTimeSpan, clock, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stores the runs that are due now or soon, and returns the time of the next pass.</summary>
    private async Task<DateTimeOffset> PlanAsync(CancellationToken cancellationToken)
    {
        SchedulingPass pass = new(JobPlanner.Round(clock.GetUtcNow()), DueJobPlanner.Lead);
        await planner.PlanAsync(pass, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<JobRun> saved =
            await writer.SaveAsync([.. pass.Changes], cancellationToken).ConfigureAwait(false);

        // After a lost race, the jobs must be read again.
        return saved.Count < pass.Changes.Sum(change => change.Runs.Count) ? pass.Now
            : pass.NextJob < pass.Now + MaxSleep ? pass.NextJob.Value
            : pass.Now + MaxSleep;
    }
}
