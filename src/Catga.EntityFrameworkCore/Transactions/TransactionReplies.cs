using System.Runtime.CompilerServices;
using System.Text.Json;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The replies of a transaction. They wait for the save, which generates keys and versions.</summary>
internal sealed class TransactionReplies(DbContext context, TransactionServices shared)
{
    private readonly List<Reply> _replies = [];
    private (object Result, ReplyRow Row)? _refusal;

    internal int Count => _replies.Count;

    /// <summary>
    /// Adds the reply to a success. If <paramref name="isNew"/>, no placeholder row exists, so its row
    /// must be inserted.
    /// </summary>
    internal void Add<TResponse>(ReplyKey key, CatgaResult<TResponse> result, bool isNew = false)
    {
        ReplyRow before = shared.Replies.Write(key, result);
        _replies.Add(new(before, isNew, RuntimeHelpers.IsReferenceOrContainsReferences<TResponse>() ? Again : null));

        ReplyRow Again()
        {
            try
            {
                return shared.Replies.Write(key, result);
            }
            catch (Exception failure) when (failure is JsonException or NotSupportedException)
            {
                // The save has set navigations, which can form a cycle.
                throw new InvalidOperationException(
                    $"A {typeof(TResponse).Name} cannot be written as JSON after the save, so a duplicate request "
                    + "could not get it. Nothing was saved. Return a type that contains no entities.",
                    failure);
            }
        }
    }

    /// <summary>Removes and returns the replies from an index on, serialized with their current values.</summary>
    internal (ReplyRow[] New, ReplyRow[] Begun) Take(int after = 0)
    {
        ILookup<bool, ReplyRow> taken = _replies.Skip(after).ToLookup(each => each.IsNew, each => each.Current);
        DiscardAfter(after);
        return ([.. taken[true]], [.. taken[false]]);
    }

    internal void DiscardAfter(int count)
    {
        if (count < Count)
            _replies.RemoveRange(count, Count - count);
    }

    internal async Task CompleteAsync(IEnumerable<ReplyRow> begun, CancellationToken cancellationToken)
    {
        foreach (ReplyRow row in begun)
            await ReplyStatements.CompleteAsync(context, row, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Inserts a message's placeholder row. Returns any earlier reply, even from this transaction.</summary>
    internal async Task<ReplyRow?> BeginAsync(ReplyKey key, CancellationToken cancellationToken)
    {
        ReplyRow[] own = [.. _replies.Where(each => each.Row.Id == key.Id && !each.IsNew).Select(each => each.Current)];
        await CompleteAsync(own, cancellationToken).ConfigureAwait(false);
        ReplyRow? earlier = await shared.Replies.BeginAsync(context, shared.Replies.CreateRow(key), cancellationToken)
            .ConfigureAwait(false);

        // A behavior has rolled back to a savepoint, and is retrying.
        if (earlier is null)
            _replies.RemoveAll(each => each.Row.Id == key.Id && !each.IsNew);
        return earlier;
    }

    /// <summary>Remembers a failed result that must be stored although the transaction is rolled back.</summary>
    internal void Remember<TResponse>(ReplyKey key, CatgaResult<TResponse> refusal) =>
        _refusal = (refusal.Error ?? (object)refusal, shared.Replies.Write(key, refusal));

    /// <summary>Stores the failed result after the rollback, if it is what the handler has returned.</summary>
    internal Task StoreFailedResultAsync<TResponse>(
        CatgaResult<TResponse> result, CancellationToken cancellationToken) =>
        _refusal is var (refusal, row)
        && (result.IsSuccess ? result.Equals(refusal) : ReferenceEquals(result.Error, refusal))
            ? shared.Replies.AddAsync(context, row, cancellationToken)
            : Task.CompletedTask;

    private sealed record Reply(ReplyRow Row, bool IsNew, Func<ReplyRow>? WriteAgain)
    {
        internal ReplyRow Current => WriteAgain?.Invoke() ?? Row;
    }
}
