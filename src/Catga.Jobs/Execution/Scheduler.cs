using Catga.Background;
using Catga.Telemetry;

namespace Catga.Jobs.Execution;

/// <summary>Stores the declared jobs, and runs the loop that plans all jobs. One process does this.</summary>
internal sealed class Scheduler(
    IRunStore store,
    DeclaredJobs declared,
    ISchedulerRunSource source,
    JobHistoryTrimmer history,
    JobAttempt attempt,
    ActiveRuns activeRuns,
    TimeProvider clock,
    WorkLogger<Scheduler> logger)
{
    private readonly RunLoop _loop = new(source, attempt, activeRuns, history, clock, logger);

    internal StallTracker Progress => source.Progress;

    /// <summary>Runs jobs until this node stops leading.</summary>
    internal async Task RunAsync(JobNode node, CancellationToken cancellationToken)
    {
        Progress.Begin();
        source.Begin(node);
        try
        {
            await declared.SaveAsync(store, declared.Names, cancellationToken).ConfigureAwait(false);
            await _loop.RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (activeRuns.IsStopping && store.FindRefusal(failure) is not null)
        {
            // The host can stop the replicated store before the scheduler, whose own stop follows.
            await Task.Delay(Timeout.InfiniteTimeSpan, clock, cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>The source that the scheduler's loop calls in each iteration.</summary>
internal interface ISchedulerRunSource : IRunSource
{
    void Begin(JobNode node);
}
