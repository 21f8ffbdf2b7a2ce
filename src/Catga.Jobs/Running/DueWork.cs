namespace Catga.Jobs.Running;

/// <summary>What one turn of the scheduler begins, and when it has to look again.</summary>
/// <param name="node">The node that runs the commands.</param>
/// <param name="places">How many commands can run at the same time.</param>
/// <param name="running">The runs that have a place already.</param>
/// <param name="now">The current time.</param>
internal sealed class DueWork(JobNode node, int places, IReadOnlyCollection<JobRun> running, DateTimeOffset now)
{
    internal int Places => places;

    internal DateTimeOffset Now => now;

    internal int Free { get; private set; } = places - running.Count;

    /// <summary>The jobs that have a run which has not ended. Delayed commands never wait for each other.</summary>
    internal HashSet<string> BusyJobs { get; } =
        new(running.Select(run => run.Job).Where(job => job.Length > 0), StringComparer.Ordinal);

    /// <summary>The changes of the store that begin the runs.</summary>
    internal List<JobChanges> Changes { get; } = [];

    /// <summary>When to look at the waiting runs again; null when nothing is planned.</summary>
    internal DateTimeOffset? Next { get; set; }

    /// <summary>When to look at the jobs again; null when nothing is planned.</summary>
    internal DateTimeOffset? NextJob { get; set; }

    /// <summary>Whether a run that is due has to wait for the end of another one.</summary>
    internal bool HasToWait { get; set; }

    internal bool JobHasToWait { get; set; }

    /// <summary>Whether something is due, and finds no free place.</summary>
    internal bool HasBacklog { get; private set; }

    internal bool HasPlace(DateTimeOffset due, int placesToLeave)
    {
        if (Free > placesToLeave)
            return true;

        (HasToWait, HasBacklog) = (true, HasBacklog || due <= now);
        Expect(due, isJob: false);
        return false;
    }

    /// <summary>Adds changes. Their runs that are due and in no queue begin, as far as there are places.</summary>
    internal void Add(JobChanges change) => Changes.Add(change with { Runs = [.. change.Runs.Select(Begin)] });

    /// <summary>Takes note of a run or a job that does not begin now.</summary>
    internal void Expect(DateTimeOffset? time, bool isJob)
    {
        DateTimeOffset? look = time - DueRuns.Lead > now ? time - DueRuns.Lead : time;
        if (isJob)
            (NextJob, JobHasToWait) = (Earlier(NextJob, look), JobHasToWait || time <= now);
        else
            Next = Earlier(Next, look);
    }

    private DateTimeOffset? Earlier(DateTimeOffset? known, DateTimeOffset? look) =>
        look > now && !(known <= look) ? look : known;

    private JobRun Begin(JobRun run)
    {
        if (run is not { State: JobRunState.Waiting, Queue: null } || run.StartAt > now + DueRuns.Lead || Free <= 0)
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
            BeganAt = run.StartAt > now ? run.StartAt : now,
        };
    }
}
