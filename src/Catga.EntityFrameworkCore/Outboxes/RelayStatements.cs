using System.Collections.Concurrent;
using System.Data.Common;
using Catga.EntityFrameworkCore.Tables;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>The changes that a relay makes to the outbox.</summary>
/// <remarks>
/// Each change first updates the row with the newest fencing token, in the same transaction. A former relay therefore
/// cannot change anything once its successor has claimed messages. It can only remove a message that it has published.
/// </remarks>
internal sealed class RelayStatements(
    ApplicationDatabase database, OutboxPoller poller, ReadyMessageReader ready, TimeProvider clock) : IDisposable
{
    /// <summary>How long messages are read without a search for delayed ones that have become due.</summary>
    private static readonly TimeSpan MaxReadOnlyPeriod = TimeSpan.FromSeconds(1);

    /// <summary>How often to check whether any failed message is left.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(10);

    /// <summary>The keys of claimed messages that other messages may be waiting behind.</summary>
    private readonly LookAheadReader _lookAhead = new();
    private readonly ConcurrentDictionary<Guid, string> _blockingKeys = [];

    /// <summary>
    /// Allows one transaction at a time. Otherwise, the transactions of a frozen process would lock the token row one
    /// after the other, each for a whole lease.
    /// </summary>
    private readonly SemaphoreSlim _writeLock = new(1, 1);

    private long _newestToken = long.MinValue;

    private long _lastTransaction;
    private long _lastSearch;

    /// <summary>Whether messages may be waiting behind a failed one.</summary>
    private volatile bool _mayHaveFailed;

    private DateTime Now => clock.GetUtcNow().UtcDateTime;

    public void Dispose() => _writeLock.Dispose();

    /// <summary>Claims the next messages, optionally skipping the saturated keys and lanes.</summary>
    /// <returns>The messages, or an error when the token is too old.</returns>
    internal async ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimAsync(
        FencingToken token, SaturatedKeys? saturated, int max, CancellationToken cancellationToken)
    {
        long before = Interlocked.Read(ref _newestToken);
        if (saturated is null && token.Value == before && !_mayHaveFailed
            && clock.GetElapsedTime(_lastTransaction) < MaxReadOnlyPeriod
            && await ready.TryReadAsync(token, max, cancellationToken).ConfigureAwait(false) is { } read)
        {
            return Success(read);
        }

        CatgaResult<IReadOnlyList<OutboxRow>> claimed = await ChangeAsync(
            token,
            async (context, cancellationToken) =>
            {
                // If the token is the next in sequence, no other process has published anything in the meantime.
                if (token.Value != before && token.Value != before + 1)
                    await BlockedMessageStatements.ReleaseForgottenAsync(context, Now, cancellationToken)
                        .ConfigureAwait(false);
                if (token.Value != before || (_mayHaveFailed && clock.GetElapsedTime(_lastSearch) > SearchInterval))
                {
                    _lastSearch = clock.GetTimestamp();
                    _mayHaveFailed =
                        await BlockedMessageStatements.ExistAsync(context, cancellationToken).ConfigureAwait(false);
                }

                IReadOnlyList<OutboxRow> rows = await (saturated is null
                    ? DueMessageQueries.FindAsync(context, Now, max, cancellationToken)
                    : _lookAhead.ReadAsync(context, saturated, Now, max, cancellationToken))
                .ConfigureAwait(false);
                await SetClaimedAsync(context, rows, cancellationToken).ConfigureAwait(false);
                return rows;
            },
            cancellationToken).ConfigureAwait(false);
        if (!claimed.TryGetValue(out IReadOnlyList<OutboxRow>? rows, out CatgaError? error))
            return error;

        foreach (OutboxRow row in rows.Where(row => row is { Attempts: not 0, Key: not null }))
            _blockingKeys[row.MessageId] = row.Key!;
        Interlocked.Exchange(ref _newestToken, token.Value);
        _lastTransaction = clock.GetTimestamp();

        // An older relay in this process may be waiting. Waking it lets it detect that it was replaced.
        if (token.Value != before)
            poller.Changed.Fire();
        return Success(rows);
    }

    private static CatgaResult<IReadOnlyList<OutboxMessage>> Success(IReadOnlyList<OutboxRow> rows) =>
        CatgaResult.Success<IReadOnlyList<OutboxMessage>>([.. rows.Select(row => row.ToClaimedMessage())]);

    private static async Task SetClaimedAsync(
        DbContext context, IReadOnlyList<OutboxRow> claimed, CancellationToken cancellationToken)
    {
        foreach (OutboxRow[] part in claimed.Where(row => !row.IsClaimed).Chunk(OutboxRow.MaxParameters))
        {
            long[] positions = [.. part.Select(row => row.Position)];
            await context.Set<OutboxRow>()
                .Where(row => positions.Contains(row.Position))
                .UpdateAsync(context, row => row.SetProperty(to => to.IsClaimed, true), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Removes messages that were published.</summary>
    internal async ValueTask<CatgaResult<Unit>> CompleteAsync(
        FencingToken token, IReadOnlyList<Guid> messageIds, CancellationToken cancellationToken)
    {
        if (!messageIds.Any(_blockingKeys.ContainsKey))
            return await DeleteAsync(token, messageIds, cancellationToken).ConfigureAwait(false);

        CatgaResult<Unit> completed = await ChangeAsync(
            token,
            async (context, cancellationToken) =>
            {
                await Select(context, messageIds).DeleteAsync(context, cancellationToken).ConfigureAwait(false);
                foreach (string key in messageIds.Select(_blockingKeys.GetValueOrDefault).OfType<string>().Distinct())
                    await BlockedMessageStatements.ReleaseAsync(context, key, Now, cancellationToken)
                        .ConfigureAwait(false);
                return Unit.Value;
            },
            cancellationToken).ConfigureAwait(false);
        foreach (Guid messageId in messageIds)
            _blockingKeys.TryRemove(messageId, out _);

        // The relay in this process may be sleeping until a later due time, so wake it.
        poller.Changed.Fire();
        return completed;
    }

    /// <summary>Counts the attempts of messages that could not be published.</summary>
    internal async ValueTask<CatgaResult<Unit>> FailAsync(
        FencingToken token, IReadOnlyList<OutboxFailure> failures, CancellationToken cancellationToken)
    {
        // The column can reject a text, for example because the application has made it too short. A failure that is
        // not counted would be repeated forever, and other messages would wait for it.
        Func<string, string>[] forms =
        [
            error => error,
            FailureDetails.RemoveFrom,
            error => StorableErrorText.Reduce(FailureDetails.RemoveFrom(error)),
            _ => StorableErrorText.Substitute,
        ];
        int form = 0;
        while (true)
        {
            try
            {
                CatgaResult<Unit> counted = await CountAsync(
                    token,
                    [.. failures.Select(each => each with { Error = StorableText.Clean(forms[form](each.Error)) })],
                    cancellationToken).ConfigureAwait(false);
                poller.Changed.Fire();
                return counted;
            }
            catch (DbException) when (form < forms.Length - 1)
            {
                form++;
            }
        }
    }

    internal static CatgaError FencedError(FencingToken token, FencingToken newest) => new(
        CatgaErrorCodes.Fenced,
        $"The fencing token {token} is no longer valid: another relay uses the token {newest}. If each replica makes "
        + "itself the leader, call AddDatabaseEngine(). If the cluster lost its data and its tokens started over, "
        + "delete the 'outbox' row from the CatgaFences table.");

    /// <summary>Removes messages without a transaction. Each statement also compares the fencing token.</summary>
    private async Task<CatgaResult<Unit>> DeleteAsync(
        FencingToken token, IReadOnlyList<Guid> messageIds, CancellationToken cancellationToken) =>
        await database.RunAsync<CatgaResult<Unit>>(
            async (context, cancellationToken) =>
            {
                IQueryable<FenceRow> newer = FindNewer(context, token);
                int deleted = await Select(context, messageIds)
                    .Where(_ => !newer.Any())
                    .DeleteAsync(context, cancellationToken).ConfigureAwait(false);
                if (deleted == messageIds.Count)
                    return Unit.Value;

                // The messages may already be deleted, for example if the response to an earlier call was lost.
                long? newest = await newer.Select(fence => (long?)fence.Token).FirstOrDefaultAsync(cancellationToken)
                    .ConfigureAwait(false);
                return newest is null ? Unit.Value : FencedError(token, new FencingToken(newest.Value));
            },
            cancellationToken).ConfigureAwait(false);

    private ValueTask<CatgaResult<Unit>> CountAsync(
        FencingToken token, OutboxFailure[] failures, CancellationToken cancellationToken) =>
        ChangeAsync(
            token,
            async (context, cancellationToken) =>
            {
                DateTime now = Now;
                _mayHaveFailed = true;
                foreach (OutboxFailure failure in failures)
                {
                    DateTime dueAt = now + (failure.RetryAfter ?? TimeSpan.Zero);
                    OutboxState state = failure.RetryAfter is null ? OutboxState.Dead : OutboxState.Waiting;
                    await Select(context, [failure.MessageId]).UpdateAsync(
                        context,
                        row => row
                            .SetProperty(
                                message => message.Attempts,
                                message =>
                                    message.Attempts == BlockedMessageStatements.Successor ? 1 : message.Attempts + 1)
                            .SetProperty(message => message.LastError, failure.Error)
                            .SetProperty(message => message.State, state)
                            .SetProperty(message => message.DueAt, dueAt),
                        cancellationToken).ConfigureAwait(false);
                    if (state == OutboxState.Dead && _blockingKeys.TryGetValue(failure.MessageId, out string? key))
                        await BlockedMessageStatements.ReleaseAsync(context, key, now, cancellationToken)
                            .ConfigureAwait(false);
                }

                return Unit.Value;
            },
            cancellationToken);

    private static IQueryable<FenceRow> FindNewer(DbContext context, FencingToken token) =>
        context.Set<FenceRow>().Where(fence => fence.Resource == FenceName.Outbox && fence.Token > token.Value);

    private static IQueryable<OutboxRow> Select(DbContext context, IReadOnlyList<Guid> messageIds) =>
        context.Set<OutboxRow>()
            .Where(row => messageIds.Contains(row.MessageId) && row.State != OutboxState.Dead);

    private async ValueTask<CatgaResult<T>> ChangeAsync<T>(
        FencingToken token, Func<DbContext, CancellationToken, Task<T>> change, CancellationToken cancellationToken)
    {
        await _writeLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await database.RunInTransactionAsync<CatgaResult<T>>(
                async (context, cancelled) =>
                    await FenceTable.EnterAsync(context, FenceName.Outbox, token, cancelled).ConfigureAwait(false)
                        is { } newest
                        ? FencedError(token, newest)
                        : CatgaResult<T>.Success(await change(context, cancelled).ConfigureAwait(false)),
                cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _writeLock.Release();
        }
    }
}
