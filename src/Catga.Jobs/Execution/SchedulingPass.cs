namespace Catga.Jobs.Execution;

/// <summary>One planner pass over the jobs: the runs that it inserts, and the time of the next pass.</summary>
/// <param name="now">The current time.</param>
/// <param name="lead">How long before its time a run is inserted. It is negative if another process goes first.</param>
internal sealed class SchedulingPass(DateTimeOffset now, TimeSpan lead)
{
    internal DateTimeOffset Now => now;

    /// <summary>Whether this pass only backs up the scheduler, which handles the jobs of other processes.</summary>
    internal bool IsStandby { get; init; }

    internal List<JobChanges> Changes { get; } = [];

    /// <summary>When to check the jobs again; null when nothing is planned.</summary>
    internal DateTimeOffset? NextJob { get; set; }

    internal bool JobHasToWait { get; set; }

    // The previous run of a busy job can still end in time.
    internal bool IsEarly(JobRecord job, bool isBusy) => job.NextRun > now + lead || (isBusy && job.NextRun > now);

    /// <summary>Moves the next pass forward for one more due time.</summary>
    internal void ExpectJob(DateTimeOffset? time)
    {
        JobHasToWait |= time <= now;
        if ((time - lead > now ? time - lead : time) is var pass && pass > now && !(NextJob <= pass))
            NextJob = pass;
    }
}
