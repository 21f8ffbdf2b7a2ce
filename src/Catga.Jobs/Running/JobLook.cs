namespace Catga.Jobs.Running;

/// <summary>One look of the planner at the jobs: the runs that it inserts, and when to look again.</summary>
/// <param name="now">The current time.</param>
/// <param name="lead">How long before its time a run is inserted. It is negative if another process goes first.</param>
internal class JobLook(DateTimeOffset now, TimeSpan lead)
{
    internal DateTimeOffset Now => now;

    /// <summary>Whether the look only makes up for the scheduler, which answers for the jobs of others.</summary>
    internal bool IsStandby { get; init; }

    internal List<JobChanges> Changes { get; } = [];

    /// <summary>When to look at the jobs again; null when nothing is planned.</summary>
    internal DateTimeOffset? NextJob { get; set; }

    internal bool JobHasToWait { get; set; }

    /// <summary>How many due jobs the look expects. These members differ only for runs that are in no queue.</summary>
    internal virtual int Places => 80;

    internal virtual bool IsBusy(string job) => false;

    internal virtual bool HasPlace(DateTimeOffset due, int placesToLeave) => true;

    internal virtual void Add(JobChanges change) => Changes.Add(change);

    // The previous run of a busy job can still end in time.
    internal bool IsEarly(JobRecord job, bool isBusy) => job.NextRun > now + lead || (isBusy && job.NextRun > now);

    internal void ExpectJob(DateTimeOffset? time) =>
        (NextJob, JobHasToWait) = (Earlier(NextJob, time), JobHasToWait || time <= now);

    /// <summary>Returns the time of the next look, if something is due at another time too.</summary>
    internal DateTimeOffset? Earlier(DateTimeOffset? known, DateTimeOffset? time) =>
        (time - lead > now ? time - lead : time) is var look && look > now && !(known <= look) ? look : known;
}
