using System.Data.Common;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A transaction around a handler.</summary>
/// <param name="context">The context of the handler.</param>
/// <param name="services">The services of the handler's scope.</param>
internal sealed class HandlerTransaction(DbContext context, IServiceProvider services)
{
    private readonly List<OutboxRow> _messages = [];
    private volatile bool _hasEnded;
    private (CatgaError Error, ReplyRow Reply)? _refusal;

    internal DbContext Context => context;

    internal required OtherContexts Others { get; init; }

    /// <summary>Whether the context has other tables than those that the relay and the jobs read.</summary>
    internal bool IsElsewhere { get; init; }

    internal required Type Request { get; init; }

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

    /// <summary>The rows that <see cref="PostgresCommit"/> inserts; null if it leaves the commit alone.</summary>
    internal IReadOnlyList<TableRow>? RowsOfCommit { get; private set; }

    /// <summary>A statement that <see cref="PostgresCommit"/> sends with the commit. It must change one row.</summary>
    internal DbCommand? ConditionOfCommit { get; set; }

    /// <summary>Whether that statement has found no row, so that the transaction was undone instead.</summary>
    internal bool IsCommitRefused { get; set; }

    private EntityFrameworkOptions Options => services.GetRequiredService<IOptions<EntityFrameworkOptions>>().Value;

    /// <summary>Whether a context takes part in the transaction.</summary>
    internal bool Contains(DbContext? other) => ReferenceEquals(context, other) || Others.Contains(other);

    /// <summary>Whether the handler can succeed although the database has rolled its transaction back.</summary>
    internal bool ToleratesRollback() => !HasWritten && _messages.Count == 0 && !context.ChangeTracker.HasChanges()
        && services.GetRequiredService<ContextRules>().ToleratesRollback(Request);

    /// <summary>Ends the transaction.</summary>
    /// <param name="isCommitted">False when the changes are undone, or when nobody knows whether they are.</param>
    internal void End(bool isCommitted)
    {
        _hasEnded = true;
        Ended?.Invoke(isCommitted);
    }

    /// <summary>Adds a message that <see cref="SaveAsync(CancellationToken)"/> saves.</summary>
    internal void Add(OutboxRow message)
    {
        lock (_messages)
            _messages.Add(message);
    }

    /// <summary>Saves the changes of the handlers and their messages.</summary>
    internal Task SaveAsync(CancellationToken cancellationToken) => SaveAsync(limit: null, cancellationToken);

    /// <summary>Saves the changes of the handlers and their messages.</summary>
    /// <param name="limit">Begins when only the messages are left to save; null for none.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    private async Task SaveAsync(IdleLimit? limit, CancellationToken cancellationToken)
    {
        if (Others.AreInside)
            await Others.SaveAsync(cancellationToken).ConfigureAwait(false);

        OutboxRow[] messages = TakeMessages();
        if (messages.Length == 0 || limit is not null || MustFollowChanges(messages))
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);

        // While changes are saved, the handlers of events can add messages.
        for (messages = [.. messages, .. TakeMessages()]; messages.Length > 0; messages = TakeMessages())
        {
            if (limit is not null)
            {
                string setting = await limit.PrepareAsync(Options.RelayLease, cancellationToken).ConfigureAwait(false);
                await context.AskSessionAsync(setting.TrimEnd(), cancellationToken).ConfigureAwait(false);
            }

            await context.SaveWithMessagesAsync(messages, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Saves for the last time. On PostgreSQL, messages and replies bypass the change tracker.</summary>
    internal async Task PrepareCommitAsync(
        IReadOnlyList<ReplyRow> replies, IdleLimit limit, CancellationToken cancellationToken)
    {
        // An error now ends the transaction, so nothing returns to a savepoint.
        using SavepointScope savepoints = new(context, isEnabled: false);
        if (PostgresCommit.IsPossible(context))
        {
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            if (Others.AreInside)
                await Others.SaveAsync(cancellationToken).ConfigureAwait(false);

            RowsOfCommit = [.. replies, .. TakeMessages()];
            return;
        }

        HasWritten |= replies.Count > 0;
        if (context.UsesPostgres())
            await PostgresCommit.RequireNoErrorAsync(this, cancellationToken).ConfigureAwait(false);

        context.AddRange(replies);
        bool hadOthers = Others.AreInside;

        // On MariaDB, a statement of the relay can wait for a message that is not committed. If no other process would
        // end this transaction, the database has to.
        bool needsLimit = context.UsesMariaDb() && !Options.EndsFrozenTransactions;
        await SaveAsync(needsLimit ? limit : null, cancellationToken).ConfigureAwait(false);

        // The handler of an event has been the first one to use another context.
        if (!hadOthers && Others.AreInside)
            await SaveAsync(cancellationToken).ConfigureAwait(false);

        foreach (ReplyRow reply in replies)
            context.Entry(reply).State = EntityState.Detached;
    }

    /// <summary>Whether messages must be saved after the other changes, which costs another round trip.</summary>
    /// <remarks>
    /// Two transactions that change the same row wait for each other. Messages that are saved after that get the order
    /// of the commits. Without a key, no order is promised, and new rows do not let transactions wait.
    /// </remarks>
    private bool MustFollowChanges(OutboxRow[] messages) =>
        messages.Any(message => message.Key is not null)
        && (Options.DomainEvents.Count > 0
            || context.ChangeTracker.Entries().Any(
                entry => entry.State is EntityState.Modified or EntityState.Deleted && entry.Entity is not TableRow));

    private OutboxRow[] TakeMessages()
    {
        lock (_messages)
        {
            OutboxRow[] taken = [.. _messages];
            _messages.Clear();
            return taken;
        }
    }

    internal void Fail(Type requestType) => FailedRequest ??= requestType;

    /// <summary>Remembers a refusal that must be stored although the transaction is undone.</summary>
    internal void Remember(CatgaError error, ReplyRow reply) => _refusal = (error, reply);

    /// <summary>Returns the reply to store when the handler has returned this error; null when there is none.</summary>
    internal ReplyRow? FindRefusal(CatgaError? error) =>
        _refusal is { } refusal && ReferenceEquals(refusal.Error, error) ? refusal.Reply : null;
}
