using Catga.Background;
using Catga.Telemetry;

namespace Catga.Outbox;

/// <summary>
/// Claims messages from the store, adds them to a queue that publishes them in the background, and reports their
/// outcomes to the store. Each pass lets <see cref="RelayConditions.Decide"/> choose a state, and then acts on it.
/// </summary>
/// <remarks>
/// A message stays in the queue and the store until its outcome is reported. Local handlers also add to the queue.
/// The store rejects the fencing <paramref name="token"/> once another relay has taken over.
/// </remarks>
internal sealed class RelayLoop(
    IOutboxStore store,
    RelayQueue queue,
    FencingToken token,
    OutboxRelayOptions options,
    TimeProvider clock,
    StallTracker? progress = null)
{
    private const int FirstBatchSize = 100;

    /// <summary>The batch size stops growing once a claim returns this many bytes.</summary>
    private const int LargeBatchBytes = 4_000_000;

    /// <summary>How long outcomes are collected, because a report costs as much as the storage of a message.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(40);

    /// <summary>How often the store is read while the queue is never empty.</summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(1);

    /// <summary>The read interval for a store that does not signal its changes.</summary>
    private static readonly TimeSpan ShortReadInterval = TimeSpan.FromMilliseconds(100);

    private readonly IRelayedOutbox? _relayedOutbox = store as IRelayedOutbox;

    // Reports and the look-ahead use real time, because a test that stops the clock must get its messages too.
    private readonly TimeProvider _realClock = clock.Real();

    // With a parallelism of 1, applications rely on the order of all messages, so do not read ahead.
    private readonly RelayLookAhead? _lookAhead =
        store is IFairOutbox fair && options.Parallelism > 1 ? new(fair, queue, token, options, clock.Real()) : null;

    private int _batchSize = int.Min(FirstBatchSize, options.BatchSize);
    private bool _storeMayHaveMore;
    private long? _lastReport;
    private long _lastRead;

    // A wait can end for several reasons, so the next pass reuses the timers and signals that are still pending.
    private Task _nextRead = Task.CompletedTask;
    private Task _nextReport = Task.CompletedTask;
    private Task? _nextChange;
    private Task<CatgaResult<Unit>>? _nextMessage;

    /// <summary>Returns whether the relay must stop because this process cannot publish, and another may.</summary>
    internal Func<bool>? Resigns { get; init; }

    // Timers count whole milliseconds, so round up.
    private int MillisecondsUntilReport => _lastReport is { } last
        ? (int)Math.Ceiling(double.Clamp(
            (ReportDelay - _realClock.GetElapsedTime(last)).TotalMilliseconds, 0, ReportInterval.TotalMilliseconds))
        : 0;

    // The groups of messages that the queue forms during Linger share a report, unless the next claim waits for it.
    private TimeSpan ReportDelay => _storeMayHaveMore ? ReportInterval : ReportInterval + (3 * options.Linger);

    private TimeSpan MaxReadInterval => _relayedOutbox is null ? ShortReadInterval : ReadInterval;

    /// <summary>Publishes until the store returns an error, the idle timeout expires, or the relay resigns.</summary>
    /// <returns>The store's error, or null.</returns>
    internal async Task<CatgaError?> RunAsync(
        TimeSpan idleLimit, Action? whenAccepted, CancellationToken cancellationToken)
    {
        progress?.Begin();
        CatgaError? error = await ClaimAsync(cancellationToken).ConfigureAwait(false);
        if (error is null)
            whenAccepted?.Invoke();
        bool hasTimedOut = false;
        while (error is null && !hasTimedOut && Resigns?.Invoke() != true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task finished = queue.MessageFinished.Next; // Before the queue is read, so that no outcome is missed.
            NoticeChange();
            RelayConditions conditions = ReadConditions();
            switch (conditions.Decide())
            {
                case RelayState.Idle:
                    (hasTimedOut, error) =
                        await WaitForMessageAsync(finished, idleLimit, cancellationToken).ConfigureAwait(false);
                    break;
                case RelayState.LookingAhead:
                    error = await _lookAhead!.FetchAsync(cancellationToken).ConfigureAwait(false);
                    break;
                case RelayState.CollectingOutcomes:
                    await WaitForReportAsync(finished, cancellationToken).ConfigureAwait(false);
                    break;
                case RelayState.Claiming:
                    error = await ClaimAsync(cancellationToken).ConfigureAwait(false);
                    break;
                case RelayState.ReportingAndClaiming:
                    error = await ReportAndClaimAsync(cancellationToken).ConfigureAwait(false);
                    break;
                case RelayState.WaitingForOutcome:
                    await WaitForOutcomeAsync(finished, conditions.HasBacklog, cancellationToken).ConfigureAwait(false);
                    break;
            }
        }

        return error;
    }

    /// <summary>Reports the outcomes of messages to the store, and removes them from the queue.</summary>
    /// <returns>The store's error, or null.</returns>
    internal async ValueTask<CatgaError?> ReportAsync(RelayOutcome outcome)
    {
        // A stop of the relay does not cancel the report, because its messages would then be published again.
        using CancellationTokenSource timeout = new(options.Timeout, clock);
        if (outcome.Published is { Count: > 0 } published)
        {
            CatgaResult<Unit> completed = await store
                .CompleteAsync(token, [.. published.Select(message => message.Id)], timeout.Token)
                .ConfigureAwait(false);
            if (!completed.IsSuccess)
                return completed.Error;
            foreach (OutboxMessage message in published)
            {
                CatgaInstruments.OutboxPublished.Add(
                    1, new KeyValuePair<string, object?>(CatgaTelemetry.MessageName, message.Name));
            }
        }

        if (outcome.Failed is { Count: > 0 } failed)
        {
            CatgaResult<Unit> recorded = await store
                .FailAsync(token, [.. failed.Select(each => each.Failure)], timeout.Token).ConfigureAwait(false);
            if (!recorded.IsSuccess)
                return recorded.Error;
        }

        queue.Remove(outcome);
        progress?.RecordProgress();
        _lastReport = _realClock.GetTimestamp();
        return null;
    }

    private RelayConditions ReadConditions() => new(
        queue.Count, queue.Bytes > MemoryBudget.OfReader / 2 ? 1 : options.BatchSize, queue.HasOutcome,
        queue.IsNearlyIdle, _storeMayHaveMore,
        SignalsChanges: _relayedOutbox is not null, IsReportDue: MillisecondsUntilReport == 0,
        IsLookAheadDue: _lookAhead is { IsDue: true });

    /// <summary>Reports before it claims, so that the claim does not return published messages.</summary>
    private async ValueTask<CatgaError?> ReportAndClaimAsync(CancellationToken cancellationToken)
    {
        if (queue.HasOutcome && await ReportAsync(queue.TakeOutcome()).ConfigureAwait(false) is { } error)
            return error;
        return ReadConditions().NeedsClaim ? await ClaimAsync(cancellationToken).ConfigureAwait(false) : null;
    }

    private async ValueTask<CatgaError?> ClaimAsync(CancellationToken cancellationToken)
    {
        _lastRead = clock.GetTimestamp();
        int max = int.Min(queue.Count + _batchSize, options.BatchSize);
        CatgaResult<IReadOnlyList<OutboxMessage>> claimed =
            await store.ClaimAsync(token, max, cancellationToken).ConfigureAwait(false);
        if (!claimed.TryGetValue(out IReadOnlyList<OutboxMessage>? messages, out CatgaError? error))
            return error;

        queue.Add(messages);

        // A store can return fewer messages than it has, because they have filled the budget.
        long bytes = messages.Sum(message => (long)message.Payload.Length);
        _storeMayHaveMore = messages.Count == max || bytes >= MemoryBudget.OfReader;
        if (bytes >= MemoryBudget.OfReader)
            _batchSize = int.Max(messages.Count / 2, 1);
        else if (_storeMayHaveMore && bytes < LargeBatchBytes)
            _batchSize = int.Min(_batchSize * 2, options.BatchSize);
        return null;
    }

    /// <summary>Remembers that the store has changed since the last claim began, or was not read for a while.</summary>
    private void NoticeChange()
    {
        if (clock.GetElapsedTime(_lastRead) >= MaxReadInterval)
            _storeMayHaveMore = true;
        if (_relayedOutbox is null || _nextChange is { IsCompleted: false })
            return;
        _storeMayHaveMore = true;
        _nextChange = _relayedOutbox.Changed.Next;
    }

    /// <summary>Waits until the outcomes have to be reported, or until a claim may be useful.</summary>
    private async Task WaitForReportAsync(Task finished, CancellationToken cancellationToken)
    {
        if (_nextReport.IsCompleted)
            _nextReport = Task.Delay(TimeSpan.FromMilliseconds(MillisecondsUntilReport), _realClock, cancellationToken);
        await Task.WhenAny(_nextReport, _storeMayHaveMore ? finished : _nextChange ?? _nextReport)
            .ConfigureAwait(false);
    }

    /// <summary>Waits until a message finishes, the store changes, or a read or a look-ahead is due.</summary>
    private async Task WaitForOutcomeAsync(Task finished, bool hasBacklog, CancellationToken cancellationToken)
    {
        if (_nextRead.IsCompleted)
            _nextRead = Task.Delay(MaxReadInterval, clock, cancellationToken);
        Task lookAhead = hasBacklog && _lookAhead is not null ? _lookAhead.WaitAsync(cancellationToken) : _nextRead;
        await Task.WhenAny(finished, _nextRead, _nextChange ?? _nextRead, lookAhead).ConfigureAwait(false);
    }

    /// <summary>Waits until the store has a message, or the queue publishes one from a local handler.</summary>
    private async ValueTask<(bool HasTimedOut, CatgaError? Error)> WaitForMessageAsync(
        Task finished, TimeSpan idleLimit, CancellationToken cancellationToken)
    {
        progress?.MarkIdle();
        _nextMessage ??= store.WaitForPendingAsync(token, cancellationToken).AsTask();
        Task either = Task.WhenAny(_nextMessage, finished);
        if (idleLimit == Timeout.InfiniteTimeSpan)
            await either.ConfigureAwait(false);
        else
            await either.WaitAsync(idleLimit, clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        progress?.Begin();
        _lookAhead?.MarkIdle();
        _lastRead = clock.GetTimestamp(); // The store has signaled every change so far.
        if (!_nextMessage.IsCompleted)
            return (HasTimedOut: !finished.IsCompleted && queue.TryClose(), Error: null);

        CatgaResult<Unit> found = await _nextMessage.ConfigureAwait(false);
        _nextMessage = null;
        _storeMayHaveMore = true;
        return (HasTimedOut: false, found.Error);
    }
}

/// <summary>What the relay knows at the start of a pass. It decides without a clock, a queue or a store.</summary>
/// <param name="QueuedCount">The messages in the queue, including finished ones that are not reported yet.</param>
/// <param name="BatchSize">The most messages that a claim returns; 1 if those in the queue are large.</param>
/// <param name="HasOutcome">A message was published or has failed, and the store does not know that yet.</param>
/// <param name="IsNearlyIdle">Only a few messages in the queue are unfinished.</param>
/// <param name="StoreMayHaveMore">The last claim was full or long ago, or the store has changed since.</param>
/// <param name="SignalsChanges">The store tells the relay of its changes, so the relay rarely polls it.</param>
/// <param name="IsReportDue">The interval for collecting outcomes has passed since the last report.</param>
/// <param name="IsLookAheadDue">The store can skip a backlog, and it is time to read behind one.</param>
internal readonly record struct RelayConditions(
    int QueuedCount, int BatchSize, bool HasOutcome, bool IsNearlyIdle, bool StoreMayHaveMore, bool SignalsChanges,
    bool IsReportDue, bool IsLookAheadDue)
{
    internal bool NeedsClaim => StoreMayHaveMore && IsHalfEmpty;

    internal bool HasBacklog => StoreMayHaveMore && !IsHalfEmpty;

    // A claim returns the messages of the queue again, so it should bring at least as many new ones.
    private bool IsHalfEmpty => QueuedCount <= BatchSize / 2;

    // Only a report frees the queue's capacity, so a fuller queue reports at once.
    private bool CanDelayReport => HasOutcome && IsHalfEmpty && !IsReportDue;

    internal RelayState Decide() => this switch
    {
        { QueuedCount: 0, StoreMayHaveMore: false } => RelayState.Idle,

        // A claim would return only the backlog, so fetch the messages behind it that have other keys or names.
        { HasBacklog: true, IsLookAheadDue: true } => RelayState.LookingAhead,

        // Let more outcomes share the report, unless the queue runs out of work while the store may have more.
        { CanDelayReport: true } when !(StoreMayHaveMore && IsNearlyIdle) => RelayState.CollectingOutcomes,

        // Reading a few finished messages again costs less than a report. A polled store gets its report first.
        { CanDelayReport: true, SignalsChanges: true, QueuedCount: < RelayQueue.Few } => RelayState.Claiming,
        { HasOutcome: true } or { NeedsClaim: true } => RelayState.ReportingAndClaiming,
        _ => RelayState.WaitingForOutcome,
    };
}

internal enum RelayState
{
    Idle,
    LookingAhead,
    CollectingOutcomes,
    Claiming,
    ReportingAndClaiming,
    WaitingForOutcome,
}
