using Catga.Jobs.Execution;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Queues;

/// <summary>Calls the planner for the jobs that this process declares and the scheduler does not know.</summary>
internal sealed class StandbyJobPlanner(
    IRunStore store, StoreAccessRouter access, DeclaredJobs declared, DueJobPlanner planner, JobWriter writer,
    TimeProvider clock)
{
    private static readonly TimeSpan TimeOfScheduler = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxSleep = TimeSpan.FromSeconds(30) + TimeOfScheduler;

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        await access.PauseAsync(TimeOfScheduler * 4, clock, cancellationToken).ConfigureAwait(false);
        await declared.SaveAsync(store, declared.Names, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            SchedulingPass pass = new(JobPlanner.Round(clock.GetUtcNow()), -TimeOfScheduler) { IsStandby = true };
            await planner.PlanAsync(pass, cancellationToken).ConfigureAwait(false);
            await writer.SaveAsync([.. pass.Changes], cancellationToken).ConfigureAwait(false);
            TimeSpan sleep = pass.JobHasToWait || pass.Changes.Count > 0 ? TimeOfScheduler
                : pass.NextJob < pass.Now + MaxSleep ? pass.NextJob.Value - pass.Now
                : MaxSleep;
            await access.PauseAsync(sleep, clock, cancellationToken).ConfigureAwait(false);
        }
    }
}
