using System.Runtime.ExceptionServices;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A transaction around a handler.</summary>
/// <param name="context">The context of the handler.</param>
/// <param name="parts">The services that all transactions share.</param>
/// <param name="services">The services of the handler's scope.</param>
internal sealed class HandlerTransaction(DbContext context, TransactionParts parts, IServiceProvider services)
    : IEnqueueWatch
{
    private volatile bool _hasEnded;
    private (CatgaError Error, ReplyRow Reply)? _refusal;

    internal DbContext Context => context;

    internal OtherContexts Others =>
        field ??= new(context, services.GetRequiredService<ScopeContexts>(), parts.Contexts, Request);

    /// <summary>Whether the context has other tables than those that the relay and the jobs read.</summary>
    internal bool IsElsewhere { get; init; }

    /// <summary>The type of the innermost message whose failure is rolled back.</summary>
    internal required Type Request { get; set; }

    /// <summary>Whether the application has begun the transaction, and so decides whether it is committed.</summary>
    internal bool IsOfCaller { get; init; }

    internal TransactionMessages Messages { get; } = new();

    /// <summary>Begins the transaction in the database; null when that has been done.</summary>
    internal Func<CancellationToken, Task>? Beginning { get; set; }

    /// <summary>Whether Catga itself commits now.</summary>
    internal bool IsCommitting { get; set; }

    /// <summary>Why the transaction must not go on; null while it can.</summary>
    internal Exception? Broken { get; set; }

    /// <summary>A context outside of the transaction through which the handler has changed rows.</summary>
    internal Type? WrittenOutside { get; set; }

    /// <summary>Whether the transaction is known to contain changes. Catga does not see those of Dapper.</summary>
    internal bool HasWritten { get; set; }

    internal bool HasEnded => _hasEnded;

    /// <summary>Whether the database has begun the transaction, and not ended it.</summary>
    internal bool IsInDatabase { get; set; }

    /// <summary>Calls the handlers of events in the scope of the handler.</summary>
    internal DomainEventPublisher Events => services.GetRequiredService<DomainEventPublisher>();

    /// <summary>How often events were published in this transaction.</summary>
    internal int EventRounds { get; set; }

    /// <summary>Called after the transaction, with true when it is certain that it was committed.</summary>
    internal Action<bool>? Ended { get; set; }

    /// <summary>
    /// A request that has failed in this transaction, although it was not the first one; null when there is none.
    /// </summary>
    internal Type? FailedRequest { get; private set; }

    /// <summary>The statements that are sent with the commit; null if Entity Framework commits alone.</summary>
    internal BatchedCommit? Batch { get; set; }

    /// <summary>A statement that <see cref="BatchedCommit"/> sends with the commit. It must change one row.</summary>
    internal Statement? ConditionOfCommit { get; set; }

    /// <summary>The type of the message for which the transaction was begun.</summary>
    internal Type? FirstRequest { get; init; }

    /// <summary>The id of the reply to that message, once the inbox has begun it.</summary>
    internal Guid? OwnReplyId { get; set; }

    /// <summary>A success of that message, which is written into its row with the commit.</summary>
    internal ReplyRow? Reply { get; set; }

    public void Enqueued(Guid messageId) => Messages.Note(messageId);

    /// <summary>Prepares for the rollback of a command that the handler sends.</summary>
    internal CallerState CreateSenderState(Type request) =>
        new(isKept: true, request, services.GetRequiredService<ScopeContexts>(), parts.Contexts);

    /// <summary>Whether a context takes part in the transaction.</summary>
    internal bool Contains(DbContext? other) => ReferenceEquals(context, other) || Others.Contains(other);

    /// <summary>Whether the handler can succeed although the database has rolled its transaction back.</summary>
    internal bool ToleratesRollback() => !HasWritten && Messages.Count == 0 && !context.ChangeTracker.HasChanges()
        && parts.Contexts.ToleratesRollback(Request);

    /// <summary>Ends the transaction.</summary>
    /// <param name="isCommitted">False when the changes are undone, or when nobody knows whether they are.</param>
    internal void End(bool isCommitted)
    {
        _hasEnded = true;
        if (IsOfCaller && Ended is { } wake)
            parts.Callers.AfterEnd(context, services, () => wake(false));
        else
            Ended?.Invoke(isCommitted);
    }

    /// <summary>Makes sure that the next statement belongs to the transaction.</summary>
    internal Task RequireAsync(CancellationToken cancellationToken)
    {
        if (Broken is not null)
            ExceptionDispatchInfo.Throw(Broken);

        (Func<CancellationToken, Task>? begin, Beginning) = (Beginning, null);
        return begin?.Invoke(cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>Takes note of an error of the database, which the handler may catch.</summary>
    internal void Note(Exception failure)
    {
        if (context.Dialect().EndsTransactionSilently(failure))
            Broken ??= failure;
    }

    internal void NoteCheckedId(string request) => parts.Contexts.CheckIsolation(context, request);

    /// <summary>Writes rows of Catga while the handler runs.</summary>
    internal async Task<T> WriteAsync<T>(Func<DbContext, Task<T>> write, CancellationToken cancellationToken)
    {
        await RequireAsync(cancellationToken).ConfigureAwait(false);
        HasWritten = true;
        try
        {
            return await write(context).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Note(failure);
            throw;
        }
    }

    /// <summary>Completes the row of a reply, with the commit if no savepoint can come between.</summary>
    internal Task CompleteAsync(ReplyRow reply, bool isOwn, CancellationToken cancellationToken)
    {
        if (!isOwn || IsOfCaller || Reply is not null || reply.Response is null || !BatchedCommit.IsPossible(context))
            return ReplyStatements.CompleteAsync(context, reply, cancellationToken);

        (Reply, HasWritten) = (reply, true);
        return Task.CompletedTask;
    }

    /// <summary>Writes that reply now, because the commit cannot take it, or its row is about to be read.</summary>
    internal Task WriteReplyAsync(CancellationToken cancellationToken) =>
        Reply is null ? Task.CompletedTask : ReplyStatements.CompleteAsync(context, Reply, cancellationToken);

    /// <summary>Keeps the messages so far out of a rollback to the savepoint that is created next.</summary>
    internal async Task PrepareSavepointAsync(CancellationToken cancellationToken)
    {
        if (Messages.Seal(parts.Defaults.DiscardsAtSavepoint ? () => parts.Replies.CreateProof(Request.Name) : null)
            is { } marker)
        {
            // The savepoint can be that of a running save, so the context itself cannot be used.
            await new TableStatements(context, typeof(ReplyRow)).Insert(ReplyStatements.ValuesOf(marker))
                .RunAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Saves the changes of the handlers and their messages.</summary>
    internal async Task SaveAsync(CancellationToken cancellationToken)
    {
        await SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        OutboxRow[] messages = await Messages.TakeAsync(context, cancellationToken).ConfigureAwait(false);
        await context.InsertAsync(messages, cancellationToken).ConfigureAwait(false);
    }

    // The outbox of the handler can be closed already, but an interceptor of the save can still enqueue messages.
    internal async Task SaveChangesAsync(CancellationToken cancellationToken)
    {
        await RequireAsync(cancellationToken).ConfigureAwait(false);
        Others.Saves.HasEvents = Messages.Count > 0 || EventRounds > 0;
        OutboxSession session = services.GetRequiredService<OutboxBuffer>().StartSession();
        try
        {
            await Others.Saves.SaveAsync(context, cancellationToken).ConfigureAwait(false);
            if (Others.AreInside)
                await Others.SaveAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            session.Close();
        }

        if (session.TakeMessages() is { Count: > 0 } messages)
        {
            _ = (await services.GetRequiredService<IOutboxStore>().AppendAsync(messages, cancellationToken)
                .ConfigureAwait(false)).GetValueOrThrow();
        }
    }

    internal void Fail(Type requestType) => FailedRequest ??= requestType;

    /// <summary>Remembers a refusal that must be stored although the transaction is undone.</summary>
    internal void Remember(CatgaError error, ReplyRow reply) => _refusal = (error, reply);

    /// <summary>Returns the reply to store when the handler has returned this error; null when there is none.</summary>
    internal ReplyRow? FindRefusal(CatgaError? error) =>
        _refusal is { } refusal && ReferenceEquals(refusal.Error, error) ? refusal.Reply : null;
}
