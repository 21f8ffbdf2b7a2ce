using Catga.Cluster;
using Catga.Outbox;
using Catga.Store.Machine;
using Catga.Store.Outboxes;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>
/// The outbox of the replicated store. All changes are entries of the log, so the order of the log decides which relay
/// has the newest fencing token.
/// </summary>
internal sealed class StoreOutbox(
    StoreLogClient log,
    AmbientStoreTransaction current,
    StoreCapacity capacity,
    MissingOutboxRelayDetector detector,
    CustomRelayMonitor customRelay,
    IOptions<StoreOptions> options,
    TimeProvider clock)
    : IOutboxStore, IOutboxOperations, IOutboxStatistics, IFairOutbox, IListedOutbox, IDisposable
{
    // Timers support at most 49 days, but a message can have a longer delay, so limit each wait.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromDays(1);

    /// <summary>Held while messages are claimed, or while a dead letter is discarded.</summary>
    private readonly SemaphoreSlim _claim = new(1);

    IOutboxList IListedOutbox.List => new StoreOutboxList(log);

    public void Dispose() => _claim.Dispose();

    public async ValueTask<CatgaResult<Unit>> AppendAsync(
        IReadOnlyList<EnqueuedMessage> messages, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(messages);
        StoreTransaction? transaction = current.Transaction;
        Guid? duplicate = OutboxTable.FindDuplicate(messages, log.State[StoreTable.MessageIds])
            ?? messages.Select(message => (Guid?)message.Envelope.Id)
                .FirstOrDefault(id => transaction?.Contains(id!.Value) == true);
        if (duplicate is { } id)
            throw new ArgumentException(StoreErrors.DuplicateMessage(id).Message, nameof(messages));
        if (transaction is not null)
        {
            transaction.Add(messages);
            return CatgaResult.Success();
        }

        CommitCommand command = new()
        {
            Messages = messages,
            MaxCost = capacity.GetLimit(addsEntries: false),
            OutboxCapacity = options.Value.OutboxCapacity,
        };
        CatgaResult<Unit> result = await log.ProposeAsync<Unit>(command, cancellationToken).ConfigureAwait(false);
        return result.Error?.Code == CatgaErrorCodes.Invalid
            ? throw new ArgumentException(result.Error.Message, nameof(messages)) // See StoreErrors.DuplicateMessage.
            : result;
    }

    public async ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimAsync(
        FencingToken token, int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        cancellationToken.ThrowIfCancellationRequested();

        // Without messages and with the same token, an entry in the log would change nothing.
        StoreState state = log.State;
        if (token.Value == state.Counters.RelayToken && !OutboxQueue.HasWork(state, log.Time))
            return CatgaResult.Success<IReadOnlyList<OutboxMessage>>([]);

        return await ClaimOthersAsync(token, saturated: null, max, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimOthersAsync(
        FencingToken token, SaturatedKeys? saturated, int max, CancellationToken cancellationToken)
    {
        await _claim.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // With saturated keys, this claim only checks the token, and makes the due messages ready.
            CatgaResult<IReadOnlyList<OutboxMessage>> first = await log.ProposeAsync<IReadOnlyList<OutboxMessage>>(
                new OutboxClaim(token.Value, saturated is null ? max : 1), cancellationToken).ConfigureAwait(false);
            StoreState state = log.State;
            if (!first.IsSuccess || saturated is null)
                return first.IsSuccess
                    ? CatgaResult.Success(OutboxBacklogBypass.MarkRedelivered(state, first.Value))
                    : first;

            OutboxMessage[] others = OutboxBacklogBypass.Find(state, saturated, max);
            CatgaResult<Unit> recorded = OutboxBacklogBypass.Record(state, others) is { } record
                ? await log.ProposeAsync<Unit>(record, cancellationToken).ConfigureAwait(false)
                : Unit.Value;
            return recorded.IsSuccess
                ? CatgaResult.Success(
                    OutboxBacklogBypass.MarkRedelivered(state, [.. first.Value.UnionBy(others, each => each.Id)]))
                : recorded.Error;
        }
        finally
        {
            _claim.Release();
        }
    }

    public ValueTask<CatgaResult<Unit>> CompleteAsync(
        FencingToken token, IReadOnlyList<Guid> messageIds, CancellationToken cancellationToken = default) =>
        log.ProposeAsync<Unit>(new OutboxComplete(token.Value, messageIds), cancellationToken);

    public ValueTask<CatgaResult<Unit>> FailAsync(
        FencingToken token, IReadOnlyList<OutboxFailure> failures, CancellationToken cancellationToken = default)
    {
        // A stack trace is often larger than the message. In a long backlog, traces would leave no room for commands.
        if (log.State[StoreTable.Messages].Cost + log.State[StoreTable.Dead].Cost > options.Value.MaxStoreBytes / 32)
            failures = [.. failures.Select(RemoveDetails)];

        return ReportAsync(new OutboxFail(token.Value, failures), cancellationToken);
    }

    public async ValueTask<CatgaResult<Unit>> WaitForPendingAsync(
        FencingToken token, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task change = log.Machine.Changed.Next;
            StoreState state = log.State;
            if (token.Value < state.Counters.RelayToken)
                return StoreErrors.Fenced(token.Value, state.Counters.RelayToken);

            long now = log.Time;
            if (OutboxQueue.HasWork(state, now))
                return CatgaResult.Success();

            // The loop checks why the wait has ended: a change, the time or a cancellation.
            await change.WaitAsync(GetSleep(OutboxQueue.FindNextDue(state), now), clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask<IReadOnlyList<OutboxMessage>> GetPendingAsync(
        int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        if (customRelay.LeavesAllToBuiltIn)
            return [];
        customRelay.RecordFetch();
        detector.MarkAsRead();
        StoreState state = await ReadAsync(cancellationToken).ConfigureAwait(false);

        // This does the same as a claim, but the changed state is discarded.
        StoreStateBuilder update = new(state, state.Counters with { Time = log.Time });
        return customRelay.Track([.. OutboxQueue.Take(update, max).Select(taken => taken.Message)]);
    }

    public async ValueTask MarkProcessedAsync(Guid messageId, CancellationToken cancellationToken = default)
    {
        if (customRelay.SkipsMarking(messageId))
            return;
        OutboxComplete command = new(Token: long.MaxValue, [messageId]);
        CatgaResult<Unit> result = await log.ProposeAsync<Unit>(command, cancellationToken).ConfigureAwait(false);
        if (!result.IsSuccess)
            throw new StoreException(result.Error);
        customRelay.RecordProcessed();
    }

    public async ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(
        int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        StoreState state = await ReadAsync(cancellationToken).ConfigureAwait(false);
        return [.. state[StoreTable.Dead].Range([]).Take(max).Select(dead => OutboxMessageSerializer.Read(dead.Value))];
    }

    public ValueTask<CatgaResult<Unit>> ReplayAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        log.ProposeAsync<Unit>(new OutboxReplay(messageId, options.Value.OutboxCapacity), cancellationToken);

    public async ValueTask<CatgaResult<Unit>> DiscardAsync(
        Guid messageId, CancellationToken cancellationToken = default)
    {
        // The log has no command that removes a dead letter. So it becomes an ordinary message, and is completed before
        // the relay can claim it. It is only published if this leader crashes in between.
        await _claim.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            CatgaResult<Unit> replayed = await log.ProposeAsync<Unit>(
                new OutboxReplay(messageId, OutboxCapacity: long.MaxValue), cancellationToken).ConfigureAwait(false);
            return replayed.IsSuccess
                ? await log.ProposeAsync<Unit>(
                    new OutboxComplete(Token: long.MaxValue, [messageId]), CancellationToken.None).ConfigureAwait(false)
                : replayed;
        }
        finally
        {
            _claim.Release();
        }
    }

    public ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        OutboxStatistics now = ReadStatistics();
        return new(new OutboxStatus
        {
            Pending = now.Pending,
            Dead = now.Dead,
            Published = now.Published,
            OldestAge = now.OldestAge,
            HasNoSender = now.HasNoSender,
        });
    }

    async ValueTask<CatgaResult<OutboxStatistics>> IOutboxStatistics.ReadAsync(
        ReadConsistency consistency, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await log.WaitForReadAsync(consistency, cancellationToken).ConfigureAwait(false) is { } refusal
            ? refusal
            : ReadStatistics();
    }

    private OutboxStatistics ReadStatistics()
    {
        StoreState state = log.State;
        return new OutboxStatistics
        {
            Pending = state[StoreTable.Messages].Count,
            Published = state.Counters.Published,
            Dead = state[StoreTable.Dead].Count,
            HasNoSender = detector.HasNoSender,

            // The estimated time of a follower can be behind that of the leader, which must not lead to a negative age.
            OldestAge = state[StoreTable.Messages].First() is { } first
                ? TimeSpan.FromTicks(
                    long.Max(0, log.Time - OutboxMessageSerializer.Read(first.Value).CreatedAt.UtcTicks))
                : null,
        };
    }

    private async ValueTask<StoreState> ReadAsync(CancellationToken cancellationToken) =>
        await log.ConfirmReadAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false) is { } refusal
            ? throw new StoreException(refusal)
            : log.State;

    private static TimeSpan GetSleep(long? nextDue, long now)
    {
        if (nextDue is null)
            return Timeout.InfiniteTimeSpan;

        // Without rounding up, the timer could end just before the message is due, again and again.
        TimeSpan sleep = TimeSpan.FromMilliseconds(Math.Ceiling(new TimeSpan(nextDue.Value - now).TotalMilliseconds));
        return sleep < MaxSleep ? sleep : MaxSleep;
    }

    private static OutboxFailure RemoveDetails(OutboxFailure failure) =>
        failure with { Error = FailureDetails.RemoveFrom(failure.Error) };

    // The stack traces of a whole batch can be too large for one entry of the log.
    private async ValueTask<CatgaResult<Unit>> ReportAsync(OutboxFail report, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> result = await log.ProposeAsync<Unit>(report, cancellationToken).ConfigureAwait(false);
        if (result.Error?.Code != ClusterErrorCodes.TooLarge || report.Failures is [])
            return result;
        if (report.Failures is [var only])
        {
            report = report with { Failures = [RemoveDetails(only)] };
            return await log.ProposeAsync<Unit>(report, cancellationToken).ConfigureAwait(false);
        }

        foreach (OutboxFailure[] half in report.Failures.Chunk((report.Failures.Count + 1) / 2))
        {
            result = await ReportAsync(report with { Failures = half }, cancellationToken).ConfigureAwait(false);
            if (!result.IsSuccess)
                break;
        }

        return result;
    }
}
