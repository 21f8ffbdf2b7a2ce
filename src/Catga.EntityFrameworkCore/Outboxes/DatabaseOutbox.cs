using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>An outbox in the application's database.</summary>
/// <remarks>
/// If the relay runs in this process, it gets the messages of a transaction as soon as this is committed, and need not
/// read them. Only the database knows the order of messages with a key, so these are read, unless the commit has found
/// that no other message has the key.
/// </remarks>
internal sealed class DatabaseOutbox(
    CurrentTransaction current,
    ApplicationDatabase database,
    RelayStatements relay,
    OutboxPoller poller,
    PrimaryDatabaseCheck primary,
    CustomRelayMonitor customRelay,
    TimeProvider clock)
    : IOutboxStore, IOutboxOperations, IRelayedOutbox, IFairOutbox, IListedOutbox
{
    private volatile RelayQueue? _queue;

    ChangeSignal IRelayedOutbox.Changed => poller.Changed;

    IOutboxList IListedOutbox.List => new DatabaseOutboxBrowser(database, this, Wake, clock);

    private DateTime Now => clock.GetUtcNow().UtcDateTime;

    void IRelayedOutbox.Connect(RelayQueue? queue)
    {
        _queue = queue;
        if (queue is not null)
            poller.StartRelay();
    }

    public async ValueTask<CatgaResult<Unit>> AppendAsync(
        IReadOnlyList<EnqueuedMessage> messages, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(messages);
        if (messages.DistinctBy(message => message.Envelope.Id).Count() < messages.Count)
            throw new ArgumentException("The list contains two messages with the same ID.", nameof(messages));

        if (primary.HasRelay)
        {
            await primary.RequireAsync(current.Transaction?.UsesOtherDatabase, "its messages", cancellationToken)
                .ConfigureAwait(false);
        }

        if (current.Transaction is not { } transaction)
        {
            await database.RunInTransactionAsync(
                (context, token) => InsertAsync(context, messages, token), cancellationToken).ConfigureAwait(false);
            Wake();
        }
        else if (messages.All(message => message.HasNewId))
        {
            AddTo(transaction, messages);
        }
        else
        {
            // A caller that supplied the ID must find out immediately whether it is a duplicate.
            transaction.OnEnded(_ => Wake());
            await transaction.SaveAsync(cancellationToken).ConfigureAwait(false);
            await transaction.WriteAsync(each => InsertAsync(each, messages, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        }

        return CatgaResult.Success();
    }

    public ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimAsync(
        FencingToken token, int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        return relay.ClaimAsync(token, saturated: null, max, cancellationToken);
    }

    public ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimOthersAsync(
        FencingToken token, SaturatedKeys saturated, int max, CancellationToken cancellationToken) =>
        relay.ClaimAsync(token, saturated, max, cancellationToken);

    public ValueTask<CatgaResult<Unit>> CompleteAsync(
        FencingToken token, IReadOnlyList<Guid> messageIds, CancellationToken cancellationToken = default) =>
        relay.CompleteAsync(token, messageIds, cancellationToken);

    public ValueTask<CatgaResult<Unit>> FailAsync(
        FencingToken token, IReadOnlyList<OutboxFailure> failures, CancellationToken cancellationToken = default) =>
        relay.FailAsync(token, failures, cancellationToken);

    public async ValueTask<CatgaResult<Unit>> WaitForPendingAsync(
        FencingToken token, CancellationToken cancellationToken = default) =>
        await poller.WaitAsync(token, cancellationToken).ConfigureAwait(false) is { } newest
            ? RelayStatements.FencedError(token, newest)
            : CatgaResult.Success();

    public async ValueTask<IReadOnlyList<OutboxMessage>> GetPendingAsync(
        int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        if (customRelay.LeavesAllToBuiltIn)
            return [];
        customRelay.RecordFetch();

        // The application publishes the messages itself.
        poller.StartRelay();
        IReadOnlyList<OutboxRow> rows = await database.RunInTransactionAsync(
            (context, token) => DueMessageQueries.FindAsync(context, Now, max, token), cancellationToken)
            .ConfigureAwait(false);
        return customRelay.Track([.. rows.Select(row => row.ToMessage())]);
    }

    public async ValueTask MarkProcessedAsync(Guid messageId, CancellationToken cancellationToken = default)
    {
        if (customRelay.SkipsMarking(messageId))
            return;
        await RemoveAsync(messageId, cancellationToken).ConfigureAwait(false);
        customRelay.RecordProcessed();
    }

    internal async ValueTask RemoveAsync(Guid messageId, CancellationToken cancellationToken) =>
        await database.RunInTransactionAsync(
            async (context, token) =>
            {
                IQueryable<OutboxRow> message = context.Set<OutboxRow>()
                    .Where(row => row.MessageId == messageId && row.State != OutboxState.Dead);
                string? key = await message.Where(row => row.Attempts != 0).Select(row => row.Key)
                    .FirstOrDefaultAsync(token).ConfigureAwait(false);
                int deleted = await message.DeleteAsync(context, token).ConfigureAwait(false);
                if (key is not null)
                    await BlockedMessageStatements.ReleaseAsync(context, key, Now, token).ConfigureAwait(false);
                return deleted;
            },
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(
        int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        OutboxRow[] rows = await database.RunAsync(
            (context, token) => context.Set<OutboxRow>().AsNoTracking()
                .Where(row => row.State == OutboxState.Dead)
                .OrderBy(row => row.DueAt).ThenBy(row => row.Position)
                .Take(max)
                .ToArrayAsync(token),
            cancellationToken).ConfigureAwait(false);
        return [.. rows.Select(row => row.ToMessage())];
    }

    public async ValueTask<CatgaResult<Unit>> ReplayAsync(Guid messageId, CancellationToken cancellationToken = default)
    {
        bool isReplayed = await database.RunInTransactionAsync(
            async (context, token) =>
            {
                IQueryable<OutboxRow> dead = context.Set<OutboxRow>()
                    .Where(row => row.MessageId == messageId && row.State == OutboxState.Dead);
                OutboxRow? row = await dead.AsNoTracking().FirstOrDefaultAsync(token).ConfigureAwait(false);

                // Two callers can replay the same message at the same time. One of them deletes the row.
                return row is not null
                    && await dead.DeleteAsync(context, token).ConfigureAwait(false) == 1
                    && await context.TryInsertAsync(row.Replay(Now), token).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
        if (!isReplayed)
            return CatgaError.NotFound($"dead letter {messageId}");
        Wake();
        return CatgaResult.Success();
    }

    public async ValueTask<CatgaResult<Unit>> DiscardAsync(
        Guid messageId, CancellationToken cancellationToken = default) =>
        await database.RunAsync(
            (context, token) => context.Set<OutboxRow>()
                .Where(row => row.MessageId == messageId && row.State == OutboxState.Dead)
                .DeleteAsync(context, token),
            cancellationToken).ConfigureAwait(false) == 0
            ? CatgaError.NotFound($"dead letter {messageId}")
            : CatgaResult.Success();

    public async ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        IReadOnlyList<(bool AreDead, int Count, DateTime Oldest)> counts = await database.RunAsync(
            (context, token) => context.ReadQuietlyAsync(
                static each => each.Set<OutboxRow>()
                    .GroupBy(row => row.State == OutboxState.Dead ? 1 : 0)
                    .Select(rows => new { rows.Key, Count = rows.Count(), Oldest = rows.Min(row => row.CreatedAt) }),
                static row => (row.GetInt32(0) == 1, row.GetInt32(1), row.GetDateTime(2)),
                token),
            cancellationToken).ConfigureAwait(false);
        (_, int pending, DateTime oldest) = counts.FirstOrDefault(count => !count.AreDead);
        return new OutboxStatus
        {
            Pending = pending,
            Dead = counts.FirstOrDefault(count => count.AreDead).Count,
            OldestAge = pending == 0 ? null : Now - oldest,
            HasNoSender = pending > 0 && poller.HasNoRelay,
        };
    }

    private async Task<bool> InsertAsync(
        DbContext context, IReadOnlyList<EnqueuedMessage> messages, CancellationToken cancellationToken)
    {
        DateTime now = Now;
        OutboxRow[] rows = [.. messages.Select(message => OutboxRow.Create(message, now, isClaimed: false))];
        using AutoSavepointSettingScope savepoints = new(context, isEnabled: true);
        try
        {
            await context.InsertAsync(rows, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DbUpdateException failure) when (context.IsDuplicateKey(failure) != false)
        {
            Guid[] ids = [.. rows.Select(row => row.MessageId).Take(OutboxRow.MaxParameters)];
            if (!await context.Set<OutboxRow>().AnyAsync(row => ids.Contains(row.MessageId), cancellationToken)
                .ConfigureAwait(false))
            {
                throw;
            }

            throw new ArgumentException(
                "A message with the same ID is already in the outbox.", nameof(messages), failure);
        }
    }

    private void Wake()
    {
        poller.Changed.Fire();
        if (_queue is null)
            poller.StoredForOthers.Fire();
    }

    /// <summary>Adds messages to a transaction, and gives them to the relay when it is committed.</summary>
    private void AddTo(UnitOfWork transaction, IReadOnlyList<EnqueuedMessage> messages)
    {
        // The messages in the database of a tenant belong to the relay of that database. And only the database knows
        // the outcome of the caller's own transaction.
        RelayQueue? queue = transaction.UsesOtherDatabase || transaction.IsEnlisted ? null : _queue;
        HashSet<Guid> reserved = [];
        HashSet<Guid> expected = [];
        PredecessorCheck? check = null;
        transaction.OnEnded(isCommitted =>
        {
            bool IsStored(Guid messageId) => isCommitted && !transaction.Messages.IsDiscarded(messageId);

            foreach (Guid messageId in expected.Where(each => !IsStored(each)))
                queue!.StopExpecting(messageId);
            int taken = reserved.Count(messageId => queue!.EndReservation(messageId, IsStored(messageId)));
            if (check is { HasNoPredecessor: true } && isCommitted
                && queue!.TryAddExpected(check.Message, clock.GetUtcNow()))
            {
                taken++;
            }

            if (taken < messages.Count)
                Wake();
        });
        DateTime now = Now;
        foreach (EnqueuedMessage message in messages)
        {
            Guid id = message.Envelope.Id;
            if (queue?.TryReserve(message, clock.GetUtcNow()) == true)
                reserved.Add(id);
            else if (queue?.TryExpect(message) == true)
                expected.Add(id);
            bool isClaimed = reserved.Contains(id) || expected.Contains(id);
            transaction.Messages.Add(OutboxRow.Create(message, now, isClaimed));
        }

        if (transaction.Messages.PredecessorCheck is null && queue is { PrefersCheck: true }
            && messages.Where(message => message.Envelope.Key is not null).ToArray() is [{ Delay.Ticks: <= 0 } keyed]
            && expected.Contains(keyed.Envelope.Id))
        {
            transaction.Messages.PredecessorCheck = check = new(keyed);
        }
    }
}
