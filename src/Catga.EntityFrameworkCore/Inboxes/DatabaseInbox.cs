using System.Collections.Concurrent;
using Catga.Background;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Inbox;

namespace Catga.EntityFrameworkCore.Inboxes;

/// <summary>An inbox in the application's database.</summary>
/// <remarks>
/// In a transaction, the reply is stored together with the handler's changes, and the database blocks other
/// transactions for the same message. Without a transaction, only callers in this process wait for each other, and a
/// crash between the handler and the storage of its reply lets a duplicate run again.
/// </remarks>
internal sealed class DatabaseInbox(
    CurrentTransaction current, ApplicationDatabase database, ReplyStatements replies, TransactionServices shared)
    : IInboxStore
{
    private readonly InboxKeyLocks _locks = new();
    private readonly ConcurrentDictionary<Type, string> _recordedNames = [];

    public async ValueTask<InboxTurn<TResponse>> BeginAsync<TResponse>(
        InboxKey key, CancellationToken cancellationToken = default)
    {
        var replyKey = ReplyKey.Of(key);
        if (current.Transaction is { } transaction)
        {
            ReplyRow? reply = await transaction
                .WriteAsync(_ => transaction.Replies.BeginAsync(replyKey, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            transaction.RecordIdCheck(key.MessageName);
            return CreateTurn<TResponse>(reply, replyKey);
        }

        if (await _locks.TakeAsync(key, cancellationToken).ConfigureAwait(false) is { } reused)
            return InboxTurn<TResponse>.Repeat(reused);

        bool isFirst = false;
        try
        {
            ReplyRow? earlier = await database.RunAsync(
                (context, token) => replies.FindAsync(context, replyKey, token), cancellationToken)
                .ConfigureAwait(false);
            isFirst = earlier is null;
            return CreateTurn<TResponse>(earlier, replyKey);
        }
        finally
        {
            if (!isFirst)
                _locks.End(key);
        }
    }

    public async ValueTask RecordAsync<TResponse>(
        InboxKey key, CatgaResult<TResponse> reply, CancellationToken cancellationToken = default)
    {
        var replyKey = ReplyKey.Of(key);
        UnitOfWork? transaction = current.Transaction;

        // A failed result rolls the transaction back, so its reply is stored after the rollback.
        if (transaction is not null && reply.FindError() is not null)
            transaction.Replies.Remember(replyKey, reply);

        // The handler may have failed because of an error after which the database accepts no further statement.
        if (transaction is not null
            && key.MessageName == _recordedNames.GetOrAdd(transaction.Request, MessageNames.RecordedName))
        {
            if (reply.IsSuccess)
                transaction.Replies.Add(replyKey, reply);
            return;
        }

        ReplyRow row = replies.Write(replyKey, reply);
        if (cancellationToken.IsCancellationRequested && reply.FindError() is null
            && shared.Catalog.Routes.Select(route => route.MessageType)
                .FirstOrDefault(message => MessageNames.RecordedName(message) == key.MessageName) is { } request)
        {
            CancellationRule.Check(shared.Catalog, request, cancellationToken);
        }

        using CommitGracePeriod grace = shared.StartGracePeriod(cancellationToken);
        if (transaction is not null)
        {
            await transaction.Replies.CompleteAsync([row], grace.Token).ConfigureAwait(false);
            return;
        }

        _locks.Require(key);
        await database.RunAsync((context, token) => replies.AddAsync(context, row, token), grace.Token)
            .ConfigureAwait(false);
        _locks.End(key);
    }

    public ValueTask AbandonAsync(InboxKey key, CancellationToken cancellationToken = default)
    {
        // In a transaction, the row without a reply is either rolled back or ignored.
        if (current.Transaction is null)
        {
            _locks.Require(key);
            _locks.End(key);
        }

        return ValueTask.CompletedTask;
    }

    private InboxTurn<TResponse> CreateTurn<TResponse>(ReplyRow? earlier, ReplyKey key) =>
        earlier is null
            ? InboxTurn<TResponse>.First
            : InboxTurn<TResponse>.Repeat(replies.Read<TResponse>(earlier, key));
}
