using Catga.Background;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Running;

/// <summary>Starts the runs that are due, and stores how they end. Only one node does this at a time.</summary>
/// <remarks>
/// A run is stored as running before its command is sent. If the node ends in the middle, the next leader therefore
/// finds the run and sends the command again, with the same id. One loop makes all changes, many of them together.
/// </remarks>
internal sealed class JobLoop(
    IJobStore store,
    DeclaredJobs declared,
    DueRuns due,
    JobAttempt attempt,
    JobSignal signal,
    WorkMonitor monitor,
    IOptions<JobOptions> options,
    TimeProvider clock,
    ILogger<JobLoop> logger)
{
    // More runs are begun than commands are sent at the same time, so that short commands need few accesses to the
    // store.
    private const int BeginningsPerPlace = 10;

    // A transaction on another node can store a delayed command without waking this loop.
    private static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LastSaveLimit = TimeSpan.FromSeconds(5);
    private const string EndedInTheMiddle = "The process ended while the command ran.";

    private readonly JobWriter _writer = new(store);
    private readonly JobHistory _history = new(store, options.Value);

    internal WorkProgress Progress { get; } = monitor.Watch("jobs");

    // Databases keep fewer digits of a time, and a record must be equal to its stored copy.
    private DateTimeOffset Now =>
        DateTimeOffset.FromUnixTimeMilliseconds(clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Runs jobs until this node stops leading.</summary>
    /// <param name="node">This node.</param>
    /// <param name="cancellationToken">Cancelled when this node stops leading.</param>
    internal async Task RunAsync(JobNode node, CancellationToken cancellationToken)
    {
        Progress.Begin();
        await declared.SaveAsync(store, cancellationToken).ConfigureAwait(false);
        using RunningJobs running = new(attempt, node.Leadership, signal, clock, options.Value.MaxParallelRuns);
        Turn turn = new(node, running, cancellationToken);
        foreach (JobRun run in
            await store.FindRunsAsync(JobRunState.Running, int.MaxValue, cancellationToken).ConfigureAwait(false))
        {
            running.Reserve(run);
            turn.Interrupted.Add(run);
        }

        try
        {
            while (true)
                await TakeTurnAsync(turn).ConfigureAwait(false);
        }
        catch (Exception failure) when (running.Count > 0 && !cancellationToken.IsCancellationRequested)
        {
            // The runner learns of the failure only after the running commands, which can take hours.
            Progress.Fail(failure);
            JobLog.WaitsForCommands(logger, failure, running.Count);
            throw;
        }
        finally
        {
            await running.WhenEndedAsync().ConfigureAwait(false);
            await SaveLastOutcomesAsync(running).ConfigureAwait(false);
        }
    }

    private async Task TakeTurnAsync(Turn turn)
    {
        Progress.Begin();
        Task change = signal.Changed.Next;
        DateTimeOffset now = Now;
        List<AttemptOutcome> ended = turn.Running.TakeEnded();
        List<JobChanges> changes = await EndAsync(ended, now, turn.Lost).ConfigureAwait(false);
        List<JobRun> interrupted = turn.TakeInterrupted();
        foreach (JobRun run in interrupted)
            changes.Add(new() { Runs = [JobPlanner.Repeat(run, EndedInTheMiddle, now)] });

        int free = (options.Value.MaxParallelRuns * BeginningsPerPlace) - turn.Running.Count;
        if (free > 0 && (signal.TakeStoreChanged() || now >= turn.NextLook || (turn.HasToWait && ended.Count > 0)))
        {
            DueWork work = await due.FindAsync(turn.Running, free, now, turn.Lost).ConfigureAwait(false);
            changes.AddRange(work.Changes);
            turn.HasToWait = work.HasToWait;
            turn.NextLook = work.Next < now + LongestSleep ? work.Next.Value : now + LongestSleep;
        }

        IEnumerable<JobRun> saved = await _writer
            .SaveAsync([.. changes.Select(each => Begin(each, turn.Node, now))], turn.Lost).ConfigureAwait(false);
        interrupted.ForEach(turn.Running.Release);
        foreach (JobRun run in saved)
        {
            if (run.State == JobRunState.Running)
                turn.Running.Start(run, turn.Lost);
        }

        await _history.TrimAsync(ended, now, turn.Lost).ConfigureAwait(false);
        if (!turn.Running.HasWaiting && turn.Interrupted.Count == 0)
            Progress.Rest();
        else if (ended.Count > 0)
            Progress.Move();
        if (changes.Count == 0)
        {
            TimeSpan pause = free > 0 ? turn.NextLook - now : LongestSleep;
            await change.WaitAsync(pause, clock, turn.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            turn.Lost.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Marks the runs that begin, before their commands are sent.</summary>
    private static JobChanges Begin(JobChanges change, JobNode node, DateTimeOffset now) => change with
    {
        Runs =
        [
            .. change.Runs.Select(run => run.State == JobRunState.Waiting && run.StartAt <= now + DueRuns.Lead
                ? run with
                {
                    State = JobRunState.Running,
                    Starts = run.Starts + 1,
                    CommitIndex = run.Starts == 0 ? node.CommitIndex() : run.CommitIndex,
                    Node = node.Name,
                    BeganAt = run.StartAt > now ? run.StartAt : now,
                }
                : run),
        ],
    };

    private async Task<List<JobChanges>> EndAsync(
        List<AttemptOutcome> ended, DateTimeOffset now, CancellationToken cancellationToken)
    {
        string[] failed =
            [.. ended.Where(outcome => outcome.End == AttemptEnd.Failed).Select(outcome => outcome.Run.Job)];
        Dictionary<string, JobRecord> jobs = failed.Length == 0
            ? []
            : (await store.FindJobsAsync(failed, cancellationToken).ConfigureAwait(false))
                .ToDictionary(job => job.Name, StringComparer.Ordinal);
        return [.. ended.Select(outcome => new JobChanges { Runs = [End(outcome, jobs, now)] })];
    }

    private static JobRun End(AttemptOutcome outcome, Dictionary<string, JobRecord> jobs, DateTimeOffset now) =>
        outcome.End switch
        {
            AttemptEnd.Succeeded =>
                outcome.Run with { State = JobRunState.Succeeded, EndedAt = now, Error = null },
            AttemptEnd.Failed =>
                JobPlanner.Fail(outcome.Run, outcome.Error!, jobs.GetValueOrDefault(outcome.Run.Job), now),
            AttemptEnd.Unknown => JobPlanner.Repeat(outcome.Run, outcome.Error!, now, JobPlanner.FirstPause),

            // The attempt does not count, because the command is not the reason.
            _ => outcome.Run with { State = JobRunState.Waiting, Starts = outcome.Run.Starts - 1 },
        };

    private async Task SaveLastOutcomesAsync(RunningJobs running)
    {
        using CancellationTokenSource limit = new(LastSaveLimit, clock);
        try
        {
            List<JobChanges> changes =
                await EndAsync(running.TakeEnded(), Now, limit.Token).ConfigureAwait(false);
            await _writer.SaveAsync(changes, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The next leader finds these runs and sends their commands again, with the same ids.
            JobLog.OutcomesNotStored(logger, failure);
        }
    }

    /// <summary>What the loop remembers from one turn to the next.</summary>
    private sealed class Turn(JobNode node, RunningJobs running, CancellationToken lost)
    {
        private Guid _repeated;

        internal JobNode Node => node;

        internal RunningJobs Running => running;

        internal CancellationToken Lost => lost;

        internal List<JobRun> Interrupted { get; } = [];

        internal DateTimeOffset NextLook { get; set; }

        internal bool HasToWait { get; set; }

        /// <summary>
        /// Takes runs whose node has ended in the middle. If that has happened twice, one of them may be the reason.
        /// They are then repeated one after the other, so that only this one has too many starts.
        /// </summary>
        internal List<JobRun> TakeInterrupted()
        {
            List<JobRun> next = Interrupted.FindAll(run => run.Starts - run.Failures < 2);
            if (next.Count == 0 && Interrupted is [var suspect, ..] && !running.IsRunning(_repeated))
                (next, _repeated) = ([suspect], suspect.Id);
            Interrupted.RemoveAll(next.ToHashSet().Contains);
            return next;
        }
    }
}
