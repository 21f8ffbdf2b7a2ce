using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Background;
using Catga.Execution;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>The runs that this process has claimed, until their outcomes are stored.</summary>
internal sealed class ActiveRuns
{
    private static readonly TimeSpan TimeToForget = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<ActiveRun, long> _all = new();
    private readonly ChangeSignal _runRemoved = new();
    private readonly FailureStreaks _givenUpStreaks;
    private readonly JobOptions _options;
    private ActiveRun? _suspect;
    private long _addedCount;
    private int _hasUsedQueue;
    private volatile bool _isStopping;

    public ActiveRuns(StalledWorkMonitor monitor, IOptions<JobOptions> options, TimeProvider clock)
    {
        _options = options.Value;
        Worker = Guid.NewGuid().ToString("N") + DetachedTimerRuns.WorkerSuffix;
        _givenUpStreaks = new(TimeToForget, clock);
        monitor.ProblemSources.Enqueue(FindProblems);
    }

    /// <summary>Identifies this process instance in the store.</summary>
    internal string Worker { get; }

    /// <summary>Whether the process is stopping, and claims no more runs.</summary>
    internal bool IsStopping => _isStopping;

    /// <summary>The runs, in the order in which they were taken.</summary>
    internal ICollection<ActiveRun> All =>
        _all.IsEmpty ? [] : [.. _all.ToArray().OrderBy(each => each.Value).Select(each => each.Key)];

    internal void Add(ActiveRun active)
    {
        _all[active] = Interlocked.Increment(ref _addedCount);
        Volatile.Write(ref _hasUsedQueue, 1);
    }

    internal void Remove(ActiveRun active)
    {
        _all.TryRemove(active, out _);
        if (_isStopping)
            _runRemoved.Fire();
    }

    /// <summary>Admits a run that may crash the process, unless another such run is active in any queue.</summary>
    internal bool TryIsolate(ActiveRun suspect) => Interlocked.CompareExchange(ref _suspect, suspect, null) is null;

    internal void EndIsolation(ActiveRun suspect) => Interlocked.CompareExchange(ref _suspect, null, suspect);

    /// <summary>Returns whether a run of a queue has begun since the last call.</summary>
    internal bool TakeHasUsedQueue() => Interlocked.Exchange(ref _hasUsedQueue, 0) == 1;

    /// <summary>Finds the runs that have set their timer again and still work, including detached ones.</summary>
    internal IEnumerable<JobRun> FindRunsOfTimer(Guid timer) =>
        _all.Where(each => each.Key.Timer == timer && each.Key.IsWorking).Select(each => each.Key.Run);

    /// <summary>Whether overlapping timer runs occupy all slots in the queue of a run that sets its timer.</summary>
    internal bool IsQueueFilledByTimers(ActiveRun firing) =>
        TimerOverlapDetector.FillsQueue(firing, _all.Select(each => each.Key), _options);

    internal void Cancel(Func<JobRun, bool> isMeant)
    {
        foreach (ActiveRun active in All.Where(active => isMeant(active.Run)))
            active.Cancel();
    }

    /// <summary>Cancels runs that may soon belong to another process, and counts that for their commands.</summary>
    internal void GiveUp(ActiveRun[] runs)
    {
        foreach (string command in runs.Select(active => active.Run.Message).Distinct(StringComparer.Ordinal))
            _givenUpStreaks.Extend(command);
        Array.ForEach(runs, active => active.Cancel());
    }

    internal void RecordEnd(AttemptOutcome outcome)
    {
        if (outcome.End is not (AttemptOutcomeKind.Interrupted or AttemptOutcomeKind.Postponed))
            _givenUpStreaks.End(outcome.Run.Message);
    }

    /// <summary>Stops claiming runs, and completes when the outcomes of the active ones are stored.</summary>
    internal async Task DrainAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        for (Task removed = _runRemoved.Next; !_all.IsEmpty; removed = _runRemoved.Next)
            await removed.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private IEnumerable<string> FindProblems() =>
    [
        .. All.Where(active => active.IsEndRefused)
            .Select(active => $"The store rejects the result of a {active.Run.Message} run. See the log."),
        .. _givenUpStreaks.Find(AttemptPolicy.MaxUnknownOutcomes, TimeSpan.Zero).Select(streak =>
            $"Runs of {streak.Name} keep starting without finishing: they were canceled {streak.Count} times in a row, "
            + "because this process could not store its heartbeat."),
    ];
}

/// <summary>One attempt of a run in this process, with the run as it was stored when the attempt began.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer.")]
internal sealed class ActiveRun(JobRun run) : IForwardedRun
{
    private readonly CancellationTokenSource _cancellation = new();

    internal JobRun Run => run;

    internal CancellationToken CancelToken => _cancellation.Token;

    /// <summary>Completes when the handler has ended.</summary>
    internal Task Execution { get; set; } = Task.CompletedTask;

    /// <summary>The token of the handler, which includes its time limit; null until it has begun.</summary>
    internal CancellationToken? HandlerToken { get; set; }

    internal RunProgress? Progress { get; set; }

    /// <summary>The first ID of the run's timer, once the handler has set that timer again; otherwise null.</summary>
    internal Guid? Timer { get; set; }

    internal bool IsWorking => !Execution.IsCompleted && !_cancellation.IsCancellationRequested;

    /// <summary>How long the handler wants its queue to pause; null if it has not asked for a pause.</summary>
    internal TimeSpan? Hold { get; set; }

    /// <summary>The key handover that the last commit requested; null if it did not offer the key.</summary>
    internal NextRunClaimRequest? NextClaim { get; set; }

    /// <summary>Whether the handler's transaction has changed the run, so that it looks lost to a heartbeat.</summary>
    internal bool IsCommitting { get; set; }

    /// <summary>Whether the handler has ended, but storing its outcome has failed.</summary>
    internal bool WaitsForStore { get; set; }

    /// <summary>Whether the store keeps rejecting the outcome, although it accepts other changes.</summary>
    internal bool IsEndRefused { get; set; }

    /// <summary>Stands in for the run that <see cref="Describe"/> has written on another node.</summary>
    internal static ActiveRun Read(string text) =>
        new(JsonSerializer.Deserialize(text, ForwardedRunJson.Default.JobRun)!);

    // The content can be large, and only that of a timer identifies the firing.
    public string Describe() => JsonSerializer.Serialize(
        RunIds.IsOfTimer(run.Id) ? run : run with { Content = "" }, ForwardedRunJson.Default.JobRun);

    internal void ShowHang() =>
        Progress = new(Progress?.Percent ?? 0, "The handler hangs: it was canceled, but has not returned.");

    // The callbacks of a handler must not run on the thread of the heartbeat.
    internal void Cancel() => _ = _cancellation.CancelAsync();
}

[JsonSerializable(typeof(JobRun))]
internal sealed partial class ForwardedRunJson : JsonSerializerContext;
