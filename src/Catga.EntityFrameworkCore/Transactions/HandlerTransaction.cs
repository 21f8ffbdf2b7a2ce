using System.Data.Common;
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
    private bool _hasEvents;

    /// <summary>An error with which the server may have rolled the transaction back.</summary>
    private Exception? _doubt;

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

    internal TransactionReplies Replies { get; } = new(context, parts);

    internal NestedChanges Nested => field ??= new(this, parts);

    /// <summary>What the handlers have given to <see cref="IAfterCommit"/>.</summary>
    internal List<Func<Task>> Actions { get; } = [];

    /// <summary>Whether a handler may have returned its success because of a cancellation.</summary>
    internal bool IsBrokenOff { get; private set; }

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

    /// <summary>How many domain events have caused each other, up to those that are being published.</summary>
    internal int EventDepth
    {
        get;
        set => (field, _hasEvents) = (value, true);
    }

    /// <summary>What the handlers of domain events have thrown last. The events are gone after that.</summary>
    internal Exception? EventFailure { get; set; }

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

    /// <summary>Follows the success of a handler.</summary>
    internal void NoteSuccess(Type request, CancellationToken cancellationToken) =>
        IsBrokenOff |= parts.Reach.MayBeBrokenOff(request, cancellationToken);

    /// <summary>Makes sure that the next statement belongs to the transaction.</summary>
    internal async Task RequireAsync(CancellationToken cancellationToken)
    {
        (Exception? doubt, _doubt) = (_doubt, null);
        if (Broken is null && IsInDatabase && !IsCommitting
            && await TransactionEnd.HasComeAsync(context, asksServer: doubt is not null).ConfigureAwait(false))
        {
            Broken = doubt ?? TransactionEnd.Describe(Request, cause: null);
        }

        if (Broken is not null)
            ExceptionDispatchInfo.Throw(Broken);

        (Func<CancellationToken, Task>? begin, Beginning) = (Beginning, null);
        await (begin?.Invoke(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    /// <summary>Takes note of an error of the database, which the handler may catch.</summary>
    internal void Note(Exception failure)
    {
        if (context.Dialect().EndsTransactionSilently(failure))
            Broken ??= failure;
        else if (failure is DbException or { InnerException: DbException })
            _doubt = failure;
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
        Others.Saves.HasEvents = Messages.Count > 0 || _hasEvents;
        OutboxSession session = services.GetRequiredService<OutboxBuffer>().StartSession();
        try
        {
            await Others.Saves.SaveAsync(context, cancellationToken).ConfigureAwait(false);
            if (Others.AreInside)
                await Others.SaveAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DbUpdateException) when (context.Database.AutoSavepointsEnabled && Broken is null)
        {
            // The changes wait for the next save, but an interceptor has taken their events by now.
            await AppendAsync(session, cancellationToken).ConfigureAwait(false);
            throw;
        }
        finally
        {
            session.Close();
        }

        await AppendAsync(session, cancellationToken).ConfigureAwait(false);
    }

    internal void Fail(Type requestType) => FailedRequest ??= requestType;

    private async Task AppendAsync(OutboxSession session, CancellationToken cancellationToken)
    {
        if (session.TakeMessages() is { Count: > 0 } messages)
        {
            _ = (await services.GetRequiredService<IOutboxStore>().AppendAsync(messages, cancellationToken)
                .ConfigureAwait(false)).GetValueOrThrow();
        }
    }
}
