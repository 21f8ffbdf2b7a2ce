using Catga.Background;
using Catga.Cluster;
using Catga.Compatibility;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Jobs.Stores;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Compatibility;

/// <summary>Supplies the scheduler with the unqueued runs of older applications, and calls the planner.</summary>
/// <remarks>One write stores and begins the run of such a job. A second loop would cost it two round trips.</remarks>
internal sealed class UnqueuedRuns(
    IRunStore store,
    UnqueuedDueRunFinder dueRuns,
    JobWriter writer,
    RunCompleter completer,
    JobOverlapGuard overlap,
    JobSignals signals,
    StalledWorkMonitor monitor,
    IOptions<JobOptions> options,
    SelectedDefaultsVersion chosen,
    TimeProvider clock) : ISchedulerRunSource
{
    // Without PostgreSQL or a cluster, another process can store a delayed command without waking this one.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OrphanInterval = TimeSpan.FromSeconds(30);

    private JobNode _node = JobNode.Alone;

    /// <summary>The runs whose process exited while they ran; null if they must be read from the store.</summary>
    private List<JobRun>? _interruptedRuns;

    private DateTimeOffset? _nextOrphanCheck;
    private Guid _suspect;
    private (DateTimeOffset Next, bool HasToWait) _runs;
    private (DateTimeOffset Next, bool HasToWait) _jobs;
    private bool _hasBacklog;

    public JobSignal Signal { get; } = signals.Of("");

    public StallTracker Progress { get; } = monitor.Watch("jobs");

    // The outcomes must be stored before the leadership handover times out.
    public TimeSpan TimeToFinish => (_node.Leadership?.Work.TimeToFinish ?? TimeSpan.Zero) * 0.8;

    public void Begin(JobNode node) => (_node, _interruptedRuns) = (node, null);

    public LeadershipTerm? FindLeadership(JobRun run) => _node.Leadership;

    public Task EndAsync(IReadOnlyList<AttemptOutcome> ended, CancellationToken cancellationToken) =>
        completer.SaveAsync([.. ended.Where(RunCompleter.IsUnsaved)], mustRead: false, cancellationToken);

    public async Task<TakenRuns> ExchangeAsync(
        IReadOnlyList<AttemptOutcome> ended, IReadOnlyCollection<JobRun> running, CancellationToken cancellationToken)
    {
        ScheduleOrphanCheck();

        // After an exception, runs can be stored as running that this process has not begun.
        bool isWoken = Signal.TakeStoreChanged() | _interruptedRuns is null;
        List<JobRun> interrupted = _interruptedRuns ?? await FindInterruptedAsync(
            [.. running, .. ended.Select(outcome => outcome.Run)], cancellationToken).ConfigureAwait(false);
        _interruptedRuns = null;

        UnqueuedSchedulingPass pass =
            new(_node, options.Value.MaxParallelRuns, running, JobPlanner.Round(clock.GetUtcNow()));
        AttemptOutcome[] unsaved = [.. ended.Where(RunCompleter.IsUnsaved)];
        JobChanges[] endings = await completer.PlanAsync(unsaved, cancellationToken).ConfigureAwait(false);
        Repeat(interrupted, running, pass);
        bool hasRepeated = pass.Changes.Count > 0;
        bool checksJobs = isWoken || pass.Now >= _jobs.Next || (_jobs.HasToWait && ended.Count > 0);
        if (checksJobs || pass.Now >= _runs.Next || (_runs.HasToWait && ended.Count > 0))
        {
            await dueRuns.FindAsync(pass, checksJobs, cancellationToken).ConfigureAwait(false);
            (_runs, _hasBacklog) = ((Limit(pass.NextCheckAt, pass.Now), pass.HasToWait), pass.HasBacklog);
            if (checksJobs)
                _jobs = (Limit(pass.NextJob, pass.Now), pass.JobHasToWait);
        }

        IReadOnlyList<JobRun> saved =
            await writer.SaveAsync([.. endings, .. pass.Changes], cancellationToken).ConfigureAwait(false);
        await completer.SaveAsync(RunCompleter.UnsavedOutcomes(unsaved, saved), mustRead: true, cancellationToken)
            .ConfigureAwait(false);
        IReadOnlyList<JobRun> taken = await overlap
            .KeepAsync([.. saved.Where(run => run.State == JobRunState.Running)], cancellationToken)
            .ConfigureAwait(false);

        // A change that lost a race leaves its slot free. For an interrupted run, the store must be read again.
        bool isOvertaken = pass.Changes.SelectMany(change => change.Runs).Select(run => run.Id)
            .Except(saved.Select(run => run.Id)).Any();
        if (isOvertaken || hasRepeated)
            _runs.Next = _jobs.Next = pass.Now;
        _interruptedRuns = isOvertaken && hasRepeated ? null : interrupted;
        return new(taken, _runs.Next < _jobs.Next ? _runs.Next : _jobs.Next, _hasBacklog || interrupted.Count > 0);
    }

    private static DateTimeOffset Limit(DateTimeOffset? next, DateTimeOffset now) =>
        next < now + MaxSleep ? next.Value : now + MaxSleep;

    // The former scheduler can begin a run before it learns of this one, and then die. And a request that has failed
    // can take effect late. With the individual calls, a second scheduler may be at work, so it checks only once more.
    private void ScheduleOrphanCheck()
    {
        DateTimeOffset now = clock.GetUtcNow();
        if (_interruptedRuns is null && store is not CustomJobStoreAdapter)
            _nextOrphanCheck = now + OrphanInterval;
        else if (now >= _nextOrphanCheck)
            (_interruptedRuns, _nextOrphanCheck) = (null, chosen.AreStrict ? now + OrphanInterval : null);
    }

    private async Task<List<JobRun>> FindInterruptedAsync(JobRun[] own, CancellationToken cancellationToken)
    {
        RunSearch search = new() { State = JobRunState.Running, Queue = "", Max = int.MaxValue };
        IReadOnlyList<JobRun> stored = await store.SearchAsync(search, cancellationToken).ConfigureAwait(false);
        return [.. stored.Where(run => !Array.Exists(own, begun => RunCompleter.IsSameAttempt(begun, run)))];
    }

    // If a process has crashed twice during some runs, one of them may be the cause. They are then retried one at a
    // time, so that only that run exceeds its start limit.
    private void Repeat(List<JobRun> interrupted, IReadOnlyCollection<JobRun> running, UnqueuedSchedulingPass pass)
    {
        List<JobRun> next = interrupted.FindAll(run => run.Starts - run.Failures < 2);
        bool mayBegin = pass.Free > 0 && running.All(run => run.Id != _suspect);
        if (next.Count == 0 && interrupted is [var suspect, ..] && mayBegin)
            (next, _suspect) = ([suspect], suspect.Id);

        interrupted.RemoveAll(next.ToHashSet().Contains);
        foreach (JobRun run in next)
            pass.Add(new() { Runs = [JobPlanner.Repeat(run, JobPlanner.EndedInTheMiddle, pass.Now)] });
        pass.BusyJobs.UnionWith(interrupted.Select(run => run.Job).Where(job => job.Length > 0));
    }
}
