using Catga.Jobs.Planning;
using Catga.Jobs.Running;

namespace Catga.Jobs.Queues;

/// <summary>Inserts the runs of those jobs of this process that the process with the scheduler does not know.</summary>
/// <remarks>It needs no lease: of two processes that plan the same time, only one can store the job.</remarks>
internal sealed class OwnJobs(
    IRunStore store,
    StoreAccess access,
    DeclaredJobs declared,
    RunRules rules,
    JobOverlap overlap,
    JobWriter writer,
    TimeProvider clock)
{
    private const int MostAtOnce = 100;

    private static readonly TimeSpan TimeOfScheduler = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(30);

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        await access.PauseAsync(TimeOfScheduler * 4, clock, cancellationToken).ConfigureAwait(false);
        await declared.SaveAsync(store, declared.Names, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            IReadOnlyList<JobRecord> next =
                await store.FindNextJobsAsync(MostAtOnce, cancellationToken).ConfigureAwait(false);
            JobRecord[] own = [.. next.Where(IsOwn)];
            DateTimeOffset now = JobPlanner.Round(clock.GetUtcNow());
            await PlanAsync([.. own.Where(job => job.NextRun + TimeOfScheduler <= now)], now, cancellationToken)
                .ConfigureAwait(false);
            long untilDue = (own.Min(job => job.NextRun - now) ?? LongestSleep).Ticks;
            TimeSpan sleep = TimeOfScheduler + TimeSpan.FromTicks(long.Clamp(untilDue, 0, LongestSleep.Ticks));
            await access.PauseAsync(sleep, clock, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsOwn(JobRecord job) =>
        rules.Find(job.Message) is not null && (job.IsCreatedAtRunTime || declared.Names.Contains(job.Name));

    private async Task PlanAsync(JobRecord[] late, DateTimeOffset now, CancellationToken cancellationToken)
    {
        ILookup<string, JobRun> open =
            await overlap.FindOpenAsync(late.Select(job => job.Name), cancellationToken).ConfigureAwait(false);
        List<JobChanges> changes = [];
        foreach (JobRecord job in late)
        {
            if (JobTiming.TryRead(job.Schedule, job.TimeZone, now, out JobTiming? timing, out _)
                && JobPlanner.Plan(job, timing, now, isBusy: open.Contains(job.Name)) is { } plan)
            {
                RunRule rule = rules.Find(job.Message)!;
                changes.Add(plan with { Runs = [.. plan.Runs.Select(run => rule.Enqueue(run, command: null))] });
            }
        }

        await writer.SaveAsync([.. changes], cancellationToken).ConfigureAwait(false);
    }
}
