using Catga.Jobs.Execution;

namespace Catga.Jobs.Compatibility;

/// <summary>
/// The runs that one scheduler pass starts, and the time of the next pass. The runs in <paramref name="running"/>
/// already count toward the concurrency limit.
/// </summary>
internal sealed class UnqueuedSchedulingPass(
    JobNode node, int concurrencyLimit, IReadOnlyCollection<JobRun> running, DateTimeOffset now)
    : SchedulingPass(now, DueJobPlanner.Lead)
{
    internal override int ConcurrencyLimit => concurrencyLimit;

    internal int Free { get; private set; } = concurrencyLimit - running.Count;

    /// <summary>The jobs that have a run which has not ended. Delayed commands never wait for each other.</summary>
    internal HashSet<string> BusyJobs { get; } =
        new(running.Select(run => run.Job).Where(job => job.Length > 0), StringComparer.Ordinal);

    /// <summary>When to check the waiting runs again; null when nothing is planned.</summary>
    internal DateTimeOffset? NextCheckAt { get; set; }

    /// <summary>Whether a run that is due has to wait for the end of another one.</summary>
    internal bool HasToWait { get; set; }

    /// <summary>Whether a run is due, but the concurrency limit is reached.</summary>
    internal bool HasBacklog { get; private set; }

    internal override bool IsBusy(string job) => BusyJobs.Contains(job);

    internal override bool HasFreeSlot(DateTimeOffset due, int reservedSlots)
    {
        if (Free > reservedSlots)
            return true;

        (HasToWait, HasBacklog) = (true, HasBacklog || due <= Now);
        NextCheckAt = Earlier(NextCheckAt, due);
        return false;
    }

    /// <summary>Adds changes, and starts their due runs that have no queue, up to the concurrency limit.</summary>
    internal override void Add(JobChanges change) => base.Add(change with { Runs = [.. change.Runs.Select(Begin)] });

    private JobRun Begin(JobRun run)
    {
        if (run is not { State: JobRunState.Waiting, Queue: null }
            || run.StartAt > Now + DueJobPlanner.Lead || Free <= 0)
            return run;

        Free--;
        if (run.Job.Length > 0)
            BusyJobs.Add(run.Job);
        return run with
        {
            State = JobRunState.Running,
            Starts = run.Starts + 1,
            CommitIndex = run.Starts == 0 ? node.CommitIndex() : run.CommitIndex,
            Node = node.Name,
            BeganAt = run.StartAt > Now ? run.StartAt : Now,
        };
    }
}
