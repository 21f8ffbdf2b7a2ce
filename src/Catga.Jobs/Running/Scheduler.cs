using Catga.Background;
using Catga.Cluster;
using Catga.Jobs.Planning;
using Catga.Jobs.Stores;
using Catga.Starting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Running;

/// <summary>
/// Plans the jobs, and runs the jobs and delayed commands that are in no queue. One process does this.
/// </summary>
internal sealed class Scheduler(
    IRunStore store,
    DeclaredJobs declared,
    DueRuns due,
    JobWriter writer,
    RunEnds ends,
    JobOverlap overlap,
    JobHistory history,
    JobAttempt attempt,
    ActiveRuns process,
    JobSignals signals,
    WorkMonitor monitor,
    IOptions<JobOptions> options,
    ChosenDefaults defaults,
    TimeProvider clock,
    ILogger<Scheduler> logger) : IRunSource
{
    // Without PostgreSQL or a cluster, another process can store a delayed command without waking this one.
    private static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OrphanInterval = TimeSpan.FromSeconds(30);

    private JobNode _node = JobNode.Alone;

    /// <summary>The runs whose process has ended in the middle; null if the store has to be asked for them.</summary>
    private List<JobRun>? _interrupted;

    private DateTimeOffset? _nextOrphanLook;
    private Guid _suspect;
    private (DateTimeOffset Next, bool HasToWait) _runs;
    private (DateTimeOffset Next, bool HasToWait) _jobs;
    private bool _hasBacklog;

    public JobSignal Signal { get; } = signals.Of("");

    public WorkProgress Progress { get; } = monitor.Watch("jobs");

    // The ends must be stored before the hand-over stops waiting.
    public TimeSpan TimeToFinish => (_node.Leadership?.Work.TimeToFinish ?? TimeSpan.Zero) * 0.8;

    private RunLoop Loop => field ??= new(this, attempt, process, history, clock, logger);

    /// <summary>Runs jobs until this node stops leading.</summary>
    internal async Task RunAsync(JobNode node, CancellationToken cancellationToken)
    {
        Progress.Begin();
        (_node, _interrupted) = (node, null);
        try
        {
            await declared.SaveAsync(store, declared.Names, cancellationToken).ConfigureAwait(false);
            await Loop.RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (process.IsStopping && store.FindRefusal(failure) is not null)
        {
            // The host can stop the replicated store before the scheduler, whose own stop follows.
            await Task.Delay(Timeout.InfiniteTimeSpan, clock, cancellationToken).ConfigureAwait(false);
        }
    }

    public LeadershipTerm? FindLeadership(JobRun run) => _node.Leadership;

    public Task EndAsync(IReadOnlyList<AttemptOutcome> ended, CancellationToken cancellationToken) =>
        ends.SaveAsync([.. ended.Where(RunEnds.IsUnsaved)], mustRead: false, cancellationToken);

    public async Task<TakenRuns> ExchangeAsync(
        IReadOnlyList<AttemptOutcome> ended, IReadOnlyCollection<JobRun> running, CancellationToken cancellationToken)
    {
        PlanOrphanLook();

        // After an exception, runs can be stored as running that this process has not begun.
        bool isWoken = Signal.TakeStoreChanged() | _interrupted is null;
        List<JobRun> interrupted = _interrupted ?? await FindInterruptedAsync(
            [.. running, .. ended.Select(outcome => outcome.Run)], cancellationToken).ConfigureAwait(false);
        _interrupted = null;

        DueWork work = new(_node, options.Value.MaxParallelRuns, running, JobPlanner.Round(clock.GetUtcNow()));
        AttemptOutcome[] unsaved = [.. ended.Where(RunEnds.IsUnsaved)];
        JobChanges[] endings = await ends.PlanAsync(unsaved, cancellationToken).ConfigureAwait(false);
        Repeat(interrupted, running, work);
        bool hasRepeated = work.Changes.Count > 0;
        bool looksAtJobs = isWoken || work.Now >= _jobs.Next || (_jobs.HasToWait && ended.Count > 0);
        if (looksAtJobs || work.Now >= _runs.Next || (_runs.HasToWait && ended.Count > 0))
        {
            await due.FindAsync(work, looksAtJobs, cancellationToken).ConfigureAwait(false);
            (_runs, _hasBacklog) = ((Limit(work.Next, work.Now), work.HasToWait), work.HasBacklog);
            if (looksAtJobs)
                _jobs = (Limit(work.NextJob, work.Now), work.JobHasToWait);
        }

        IReadOnlyList<JobRun> saved =
            await writer.SaveAsync([.. endings, .. work.Changes], cancellationToken).ConfigureAwait(false);
        await ends.SaveAsync(RunEnds.Unsaved(unsaved, saved), mustRead: true, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<JobRun> taken = await overlap
            .KeepAsync([.. saved.Where(run => run.State == JobRunState.Running)], cancellationToken)
            .ConfigureAwait(false);

        // A change that was overtaken leaves its place free. For an interrupted run, only the store knows more.
        bool isOvertaken = work.Changes.SelectMany(change => change.Runs).Select(run => run.Id)
            .Except(saved.Select(run => run.Id)).Any();
        if (isOvertaken || hasRepeated)
            _runs.Next = _jobs.Next = work.Now;
        _interrupted = isOvertaken && hasRepeated ? null : interrupted;
        return new(taken, _runs.Next < _jobs.Next ? _runs.Next : _jobs.Next, _hasBacklog || interrupted.Count > 0);
    }

    private static DateTimeOffset Limit(DateTimeOffset? next, DateTimeOffset now) =>
        next < now + LongestSleep ? next.Value : now + LongestSleep;

    // The former scheduler can begin a run before it learns of this one, and then die. And a request that has failed
    // can take effect late. With the individual calls, a second scheduler may be at work, so one more look must do.
    private void PlanOrphanLook()
    {
        DateTimeOffset now = clock.GetUtcNow();
        if (_interrupted is null && store is not ApplicationJobStore)
            _nextOrphanLook = now + OrphanInterval;
        else if (now >= _nextOrphanLook)
            (_interrupted, _nextOrphanLook) = (null, defaults.AreStrict ? now + OrphanInterval : null);
    }

    private async Task<List<JobRun>> FindInterruptedAsync(JobRun[] own, CancellationToken cancellationToken)
    {
        RunSearch search = new() { State = JobRunState.Running, Queue = "", Max = int.MaxValue };
        IReadOnlyList<JobRun> stored = await store.SearchAsync(search, cancellationToken).ConfigureAwait(false);
        return [.. stored.Where(run => !Array.Exists(own, begun => RunEnds.IsSameAttempt(begun, run)))];
    }

    // If a process has ended twice during some runs, one of them may be the reason. They are then repeated one after
    // the other, so that only this one has too many starts.
    private void Repeat(List<JobRun> interrupted, IReadOnlyCollection<JobRun> running, DueWork work)
    {
        List<JobRun> next = interrupted.FindAll(run => run.Starts - run.Failures < 2);
        bool mayBegin = work.Free > 0 && running.All(run => run.Id != _suspect);
        if (next.Count == 0 && interrupted is [var suspect, ..] && mayBegin)
            (next, _suspect) = ([suspect], suspect.Id);

        interrupted.RemoveAll(next.ToHashSet().Contains);
        foreach (JobRun run in next)
            work.Add(new() { Runs = [JobPlanner.Repeat(run, JobPlanner.EndedInTheMiddle, work.Now)] });
        work.BusyJobs.UnionWith(interrupted.Select(run => run.Job).Where(job => job.Length > 0));
    }
}
