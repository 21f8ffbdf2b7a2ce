using Catga.Background;
using Catga.Cluster;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Telemetry;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Queues;

/// <summary>Claims the runs of one queue for this process.</summary>
internal sealed class QueueRunSource(
    string queue,
    int concurrencyLimit,
    QueueCoordinator coordinator,
    StoreAccessRouter access,
    BackgroundHandlerRegistry handlers,
    ActiveRuns activeRuns,
    JobSignals signals,
    StalledWorkMonitor monitor,
    IOptions<JobOptions> options,
    TimeProvider clock,
    WorkLogger<QueueRunSource> logger) : IRunSource
{
    private const int MaxTakenAtOnce = 100;

    // A request to the leader is limited in size, and an outcome can include a stack trace.
    private const int MaxOutcomesPerRequest = 15;

    private static readonly TimeSpan PollingInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ComparingInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReconciliationWindow = TimeSpan.FromMinutes(2);

    // Without the attribute, a follower would ask the leader for work in applications that never enqueue any.
    private readonly string[] _leaderOnly =
    [
        .. handlers.ByName.Where(each => each.Value.NeedsLeader || (access.NeedsLeader && !each.Value.IsMarked))
            .Select(each => each.Key),
    ];

    private readonly int _handlerCount = handlers.ByName.Count();
    private readonly List<string> _unknownCommands = [];
    private readonly UnreadableCommandPauses _unreadable = new();
    private FreeSlot? _slot;
    private DateTimeOffset _nextCheck;
    private DateTimeOffset _nextPoll;
    private DateTimeOffset _nextComparison;
    private DateTimeOffset _reconcileUntil;
    private bool _hasKeys;

    /// <summary>Whether a claim has taken all due runs, so that a free slot is no reason to poll again.</summary>
    private bool _isDrained;

    public JobSignal Signal { get; } = signals.Of(queue);

    public StallTracker Progress { get; } = monitor.Watch($"queue {queue}");

    /// <summary>The commands that this process leaves to the leader at the moment.</summary>
    private string[] ForLeader => access.Leadership is null ? _leaderOnly : [];

    // An expired leadership term rejects the command, and the run returns to its queue.
    public LeadershipTerm? FindLeadership(JobRun run) =>
        handlers.Find(run.Message)!.NeedsLeader ? access.Leadership ?? new(0, new(canceled: true)) : null;

    public async Task EndAsync(IReadOnlyList<AttemptOutcome> ended, CancellationToken cancellationToken)
    {
        if (activeRuns.IsStopping && await WithdrawSlotAsync(cancellationToken).ConfigureAwait(false) is [var late])
            ended = [.. ended, new(late, AttemptOutcomeKind.Interrupted)];
        await SendOutcomesAsync(ended, mustRead: false, cancellationToken).ConfigureAwait(false);

        // A run can be detached until its outcome is stored, so the copies are completed last. Most runs have no copy.
        IEnumerable<AttemptOutcome> ofCopies = ended.Where(each => DetachedTimerRuns.CanDetach(each.Run, handlers))
            .Select(outcome => outcome with { Run = DetachedTimerRuns.Of(outcome.Run) });
        await SendOutcomesAsync(ofCopies, mustRead: true, cancellationToken).ConfigureAwait(false);
    }

    public async Task<TakenRuns> ExchangeAsync(
        IReadOnlyList<AttemptOutcome> ended, IReadOnlyCollection<JobRun> running, CancellationToken cancellationToken)
    {
        JobRun[] added = await WithdrawSlotAsync(cancellationToken).ConfigureAwait(false);
        TakenRuns taken;
        try
        {
            taken = await ClaimAsync(ended, [.. running, .. added], cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (added.Length > 0)
        {
            ExpectLostRun();
            throw;
        }

        taken = taken with { Runs = [.. added, .. taken.Runs] };
        if (running.Count + taken.Runs.Count < concurrencyLimit && !options.Value.HasSharedLimit(queue))
        {
            string[] unknown = [.. _unknownCommands];
            Signal.FreeSlot = _slot = new(Signal, run => CreateClaimRequest(run, unknown), cancellationToken);
        }

        return taken;
    }

    private NewRunClaimRequest? CreateClaimRequest(JobRun run, string[] unknown)
    {
        string[] except = [.. ForLeader, .. unknown];
        return activeRuns.IsStopping || except.Contains(run.Message, StringComparer.Ordinal)
            || (options.Value.MaxConcurrency is { } most && activeRuns.All.Count >= most) || !coordinator.CanClaimNow()
            ? null
            : new(
                new(queue, RunStage.Ready, Max: 1) { Until = clock.GetUtcNow(), Except = except, IsForWorker = true },
                activeRuns.Worker,
                access.Node);
    }

    /// <summary>Ends the offer of a free slot, and returns the run that was claimed for it, if any.</summary>
    /// <remarks>
    /// It waits for the slot's user, so that this worker still has only one request at a time. An enqueue that hangs
    /// must not stop the queue, so a late result counts as lost. The timeout ignores a stopped test clock.
    /// </remarks>
    private async ValueTask<JobRun[]> WithdrawSlotAsync(CancellationToken cancellationToken)
    {
        JobRun? stored = null;
        if (_slot is { } slot && !slot.TryWithdraw())
        {
            await ((Task)slot.StoredRun).WaitAsync(PollingInterval, clock.Real(), cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            stored = slot.StoredRun.IsCompleted ? await slot.StoredRun.ConfigureAwait(false) : null;
            if (stored is null)
                ExpectLostRun();
        }

        _slot = null;
        return stored is { State: JobRunState.Running } ? [stored] : [];
    }

    /// <summary>Makes the next requests look for a run that is claimed for this worker, but has not started.</summary>
    private void ExpectLostRun() =>
        (_reconcileUntil, _nextComparison, _nextCheck) = (clock.GetUtcNow() + ReconciliationWindow, default, default);

    private async Task<TakenRuns> ClaimAsync(
        IReadOnlyList<AttemptOutcome> ended, JobRun[] running, CancellationToken cancellationToken)
    {
        await EndAsync(ended, cancellationToken).ConfigureAwait(false);
        DateTimeOffset now = clock.GetUtcNow();

        // The response to a commit that has claimed the next run can get lost too, so look for such a run.
        if (ended.Any(each => each.Run.HoldsKey))
            _reconcileUntil = now + ReconciliationWindow;
        _unreadable.Record(ended, now);
        string[] except = ForLeader;
        int free = CountFree(running.Length, ended.Count);
        _isDrained &= free > 0
            && ended.All(each =>
                each is { End: AttemptOutcomeKind.Committed or AttemptOutcomeKind.Succeeded, Run.HoldsKey: false });
        bool isWoken = Signal.TakeStoreChanged() || (ended.Count > 0 && !_isDrained);
        if (free <= 0 || except.Length == _handlerCount || (access.NeedsLeader && !access.KnowsLeader))
            return new([], now + PollingInterval);
        if (!isWoken && now < _nextCheck)
            return new([], _nextCheck);

        _hasKeys |= ended.Any(outcome => outcome.Run.HoldsKey);
        ExchangeRuns request = new(activeRuns.Worker, access.Node, queue, [])
        {
            Free = free,
            IsSure = (isWoken || _isDrained) && !_hasKeys && now < _nextPoll,
            Except = [.. except, .. _unknownCommands, .. _unreadable.FindPaused(now)],
            Known = (running.Length + ended.Count > 0 || _isDrained || now < _reconcileUntil) && now >= _nextComparison
                ? [.. running.SelectMany(DetachedTimerRuns.FormsOf).Select(run => run.Id)]
                : null,
        };
        if (request.Known is not null && running.Any(run => run.HoldsKey))
            request = request with { KnownKeys = [.. running.Select(run => run.Key).OfType<string>()] };
        _nextPoll = request.IsSure ? _nextPoll : now + PollingInterval;
        _nextComparison = request.Known is null ? _nextComparison : now + ComparingInterval;

        // A failed request may still claim runs for this worker without its knowledge, even somewhat later.
        DateTimeOffset previousDeadline = _reconcileUntil;
        _reconcileUntil = now + ReconciliationWindow;
        _isDrained = false;
        ExchangedRuns answer = await SendAsync(request, mustRead: false, cancellationToken).ConfigureAwait(false);
        List<JobRun> chosen = await ReleaseUnknownAsync(answer.Runs, cancellationToken).ConfigureAwait(false);
        _reconcileUntil = previousDeadline;
        _hasKeys |= answer.HasKeys;
        _nextCheck = now + (answer.Pause < PollingInterval ? answer.Pause.Value : PollingInterval);
        _isDrained = answer.Pause != TimeSpan.Zero && (request.IsSure || answer.Runs.Count > 0);
        if (_isDrained && _nextPoll < _nextCheck)
            _nextCheck = _nextPoll;
        return new(chosen, _nextCheck);
    }

    private int CountFree(int running, int ended)
    {
        // A run whose outcome cannot be stored uses no slot, unless the store rejects nearly all outcomes.
        ICollection<ActiveRun> all = activeRuns.All;
        int CountIdle(string? only) => int.Min(
            all.Count(each => each.WaitsForStore && (only is null || each.Run.Queue == only)), MaxTakenAtOnce);
        running -= CountIdle(queue);
        int free = int.Min(concurrencyLimit - running, MaxTakenAtOnce);

        // At the replica's concurrency limit, each queue can still claim one run, which waits for a slot.
        return options.Value.MaxConcurrency is { } most
            ? int.Min(free, int.Max(most - all.Count + CountIdle(only: null) + ended, 1 - running))
            : free;
    }

    /// <summary>Releases the runs for which this process has no handler, and returns the others.</summary>
    private async Task<List<JobRun>> ReleaseUnknownAsync(
        IReadOnlyList<JobRun> taken, CancellationToken cancellationToken)
    {
        JobRun[] returned = [.. taken.Where(run => handlers.Find(run.Message) is null)];
        foreach (JobRun run in returned.Where(run => !_unknownCommands.Contains(run.Message)))
        {
            _unknownCommands.Add(run.Message);
            if (run is { IsDelivery: false, Job: "" })
                JobLog.UnknownCommand(logger, run.Message);
        }

        await EndAsync(
            [.. returned.Select(run => new AttemptOutcome(run, AttemptOutcomeKind.Interrupted))], cancellationToken)
            .ConfigureAwait(false);
        return [.. taken.Where(run => handlers.Find(run.Message) is not null)];
    }

    private async Task SendOutcomesAsync(
        IEnumerable<AttemptOutcome> ended, bool mustRead, CancellationToken cancellationToken)
    {
        int most = access.IsHere ? MaxTakenAtOnce : MaxOutcomesPerRequest;
        ILookup<bool, AttemptOutcome> isLarge =
            ended.Where(RunCompleter.IsUnsaved).ToLookup(outcome => outcome.Result is not null);
        foreach (AttemptOutcome[] some in isLarge[false].Chunk(most).Concat(isLarge[true].Chunk(1)))
        {
            await SendAsync(new(activeRuns.Worker, access.Node, queue, some), mustRead, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private Task<ExchangedRuns> SendAsync(
        ExchangeRuns request, bool mustRead, CancellationToken cancellationToken) => access.IsHere
        ? coordinator.ExchangeAsync(request, mustRead, cancellationToken)
        : access.AskLeaderAsync(
            request with
            {
                Ended = [.. request.Ended.Select(
                    each => each with { Run = each.Run with { Content = "", Headers = null } })],
            }, cancellationToken);
}
