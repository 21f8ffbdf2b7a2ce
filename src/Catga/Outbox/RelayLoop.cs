using Catga.Background;
using Catga.Telemetry;

namespace Catga.Outbox;

/// <summary>
/// Moves messages from a store to a queue that publishes them, and tells the store the outcomes. A slow message delays
/// only those with the same key, and a backlog only those with the same key or the same lane. <paramref name="token"/>
/// is the relay's fencing token. <paramref name="progress"/> is null if the relay is not monitored.
/// </summary>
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
    private readonly TimeProvider _real = clock.Real();

    // With a parallelism of 1, applications rely on the order of all messages, so do not read ahead.
    private readonly RelayLookAhead? _lookAhead =
        store is IFairOutbox fair && options.Parallelism > 1 ? new(fair, queue, token, options, clock.Real()) : null;

    private int _batchSize = int.Min(FirstBatchSize, options.BatchSize);
    private bool _mayHaveMore;
    private long? _lastReport;
    private long _lastRead;
    private Task _nextRead = Task.CompletedTask;
    private Task _nextReport = Task.CompletedTask;
    private Task? _nextChange;
    private Task<CatgaResult<Unit>>? _nextMessage;

    /// <summary>Returns whether the relay must stop, as if its idle timeout had expired.</summary>
    internal Func<bool>? Resigns { get; init; }

    // In real time, because a test that stops the clock must get its messages too. Timers count whole milliseconds.
    private int MillisecondsUntilReport => _lastReport is { } last
        ? (int)Math.Ceiling(double.Clamp(
            (ReportDelay - _real.GetElapsedTime(last)).TotalMilliseconds, 0, ReportInterval.TotalMilliseconds))
        : 0;

    // Several groups of gathered messages share a report, unless the next claim waits for it.
    private TimeSpan ReportDelay => _mayHaveMore ? ReportInterval : ReportInterval + (3 * options.Linger);

    private TimeSpan MaxReadInterval => _relayedOutbox is null ? ShortReadInterval : ReadInterval;

    // A claim returns the messages of the queue again, so it should bring at least as many new ones.
    private bool IsHalfEmpty => queue.Count <= options.BatchSize / 2;

    private bool HasBacklog => _mayHaveMore && !IsHalfEmpty;

    /// <summary>Publishes until the store rejects the token, or the idle timeout expires.</summary>
    /// <returns>The store's error; null if the idle timeout expired.</returns>
    internal async Task<CatgaError?> RunAsync(
        TimeSpan idleLimit, Action? whenAccepted, CancellationToken cancellationToken)
    {
        progress?.Begin();
        CatgaResult<bool> isIdle = await ClaimAsync(cancellationToken).ConfigureAwait(false);
        if (isIdle.IsSuccess)
            whenAccepted?.Invoke();
        while (isIdle is { IsSuccess: true, Value: false } && Resigns?.Invoke() != true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task finished = queue.MessageFinished.Next;
            NoticeChange();
            bool collects = queue.HasOutcome && IsHalfEmpty && MillisecondsUntilReport > 0;
            if (queue.Count == 0 && !_mayHaveMore)
                isIdle = await WaitForMessageAsync(finished, idleLimit, cancellationToken).ConfigureAwait(false);
            else if (HasBacklog && _lookAhead is { IsDue: true })
                isIdle = await _lookAhead.FetchAsync(cancellationToken).ConfigureAwait(false);
            else if (collects && !(_mayHaveMore && queue.IsNearlyIdle))
                await CollectAsync(_mayHaveMore ? finished : _nextChange, cancellationToken).ConfigureAwait(false);
            else if (collects && _relayedOutbox is not null && queue.Count < RelayQueue.Few)
                isIdle = await ClaimAsync(cancellationToken).ConfigureAwait(false);
            else if (queue.HasOutcome || (_mayHaveMore && IsHalfEmpty))
                isIdle = await ReportAndClaimAsync(cancellationToken).ConfigureAwait(false);
            else
                await WaitForOutcomeAsync(finished, cancellationToken).ConfigureAwait(false);
        }

        return isIdle.Error;
    }

    /// <summary>Reports the outcomes of messages to the store, and removes them from the queue.</summary>
    /// <returns>False, or the error of the store.</returns>
    internal async ValueTask<CatgaResult<bool>> ReportAsync(RelayOutcome outcome)
    {
        // Do not use the token of the relay here: otherwise messages would be published again after each of its stops.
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
        _lastReport = _real.GetTimestamp();
        return false;
    }

    /// <summary>Reports before it claims, so that the claim does not return published messages.</summary>
    private async ValueTask<CatgaResult<bool>> ReportAndClaimAsync(CancellationToken cancellationToken)
    {
        CatgaResult<bool> reported =
            queue.HasOutcome ? await ReportAsync(queue.TakeOutcome()).ConfigureAwait(false) : false;
        return reported.IsSuccess && _mayHaveMore && IsHalfEmpty
            ? await ClaimAsync(cancellationToken).ConfigureAwait(false)
            : reported;
    }

    private async ValueTask<CatgaResult<bool>> ClaimAsync(CancellationToken cancellationToken)
    {
        _lastRead = clock.GetTimestamp();
        int max = int.Min(queue.Count + _batchSize, options.BatchSize);
        CatgaResult<IReadOnlyList<OutboxMessage>> claimed =
            await store.ClaimAsync(token, max, cancellationToken).ConfigureAwait(false);
        if (!claimed.TryGetValue(out IReadOnlyList<OutboxMessage>? messages, out CatgaError? error))
            return error;

        queue.Add(messages);
        _mayHaveMore = messages.Count == max;
        if (_mayHaveMore && messages.Sum(message => (long)message.Payload.Length) < LargeBatchBytes)
            _batchSize = int.Min(_batchSize * 2, options.BatchSize);
        return false;
    }

    /// <summary>Remembers that the store has changed since the last claim began, or was not read for a while.</summary>
    private void NoticeChange()
    {
        if (clock.GetElapsedTime(_lastRead) >= MaxReadInterval)
            _mayHaveMore = true;
        if (_relayedOutbox is null || _nextChange is { IsCompleted: false })
            return;
        _mayHaveMore = true;
        _nextChange = _relayedOutbox.Changed.Next;
    }

    /// <summary>Waits until the outcomes have to be reported, or until a claim may be useful.</summary>
    private async Task CollectAsync(Task? change, CancellationToken cancellationToken)
    {
        if (_nextReport.IsCompleted)
            _nextReport = Task.Delay(TimeSpan.FromMilliseconds(MillisecondsUntilReport), _real, cancellationToken);
        await Task.WhenAny(_nextReport, change ?? _nextReport).ConfigureAwait(false);
    }

    private async Task WaitForOutcomeAsync(Task finished, CancellationToken cancellationToken)
    {
        if (_nextRead.IsCompleted)
            _nextRead = Task.Delay(MaxReadInterval, clock, cancellationToken);
        Task nextPass = HasBacklog && _lookAhead is not null ? _lookAhead.WaitAsync(cancellationToken) : _nextRead;
        await Task.WhenAny(finished, _nextRead, _nextChange ?? _nextRead, nextPass).ConfigureAwait(false);
    }

    /// <summary>Waits until the store has a message, or the queue publishes one from a local handler.</summary>
    /// <returns>Whether the idle timeout expired, or the store's error.</returns>
    private async ValueTask<CatgaResult<bool>> WaitForMessageAsync(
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
            return !finished.IsCompleted && queue.TryClose();

        CatgaResult<Unit> found = await _nextMessage.ConfigureAwait(false);
        _nextMessage = null;
        _mayHaveMore = true;
        return found.IsSuccess ? false : found.Error;
    }
}
