using System.Data.Common;
using System.Runtime.ExceptionServices;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>
/// Everything that one attempt of a command commits or rolls back together. Other classes report what happens, and only
/// this class changes the state. Disposing it rolls back whatever is not committed.
/// </summary>
/// <param name="boundary">The transaction or savepoint in the database.</param>
/// <param name="shared">The services that all transactions share.</param>
/// <param name="services">The services of the handler's scope.</param>
/// <param name="request">The type of the message.</param>
internal sealed class UnitOfWork(
    TransactionBoundary boundary, TransactionServices shared, IServiceProvider services, Type request)
    : IEnqueueObserver, IKeepsLocks, IAsyncDisposable
{
    private readonly UnitOfWork? _outer = shared.Current.Transaction;
    private volatile UnitOfWorkState _state;
    private Exception? _rollbackCause;
    private Exception? _lastDatabaseError;
    private Action<bool>? _onEnded;
    private Func<Task>? _onStarted;
    private Type? _runningAttempt;
    private bool _hasDomainEvents;
    private LockHandOff? _handOff;

    internal UnitOfWorkState State => _state;

    public TransactionLocks? Locks => _state == UnitOfWorkState.Ended
        ? null
        : LazyInitializer.EnsureInitialized(ref _handOff, () => new(this, _outer?.Locks)).Locks;

    internal TransactionBoundary Boundary => boundary;

    internal DbContext Context => boundary.Context;

    internal ScopeContexts Scope { get; } = services.GetRequiredService<ScopeContexts>();

    internal TransactionServices Shared => shared;

    /// <summary>The services of the handler's scope.</summary>
    internal IServiceProvider Services => services;

    internal TransactionGuards Guards => field ??= new(this);

    internal TransactionContexts Contexts => field ??= new(this);

    internal ContextSaver Saver => field ??= new(this);

    internal SavepointNumbers SavepointNumbers => field ?? LazyInitializer.EnsureInitialized(ref field);

    /// <summary>Whether the context has other tables than those that the relay and the jobs read.</summary>
    internal bool UsesOtherDatabase { get; init; }

    /// <summary>Whether the caller has a <c>TransactionScope</c> that the connection does not join.</summary>
    internal bool IsOutsideAmbientTransaction { get; init; }

    /// <summary>Whether the application has begun the transaction, and so decides whether it is committed.</summary>
    internal bool IsEnlisted => boundary is EnlistedBoundary;

    /// <summary>The type of the message whose transaction this is.</summary>
    internal Type Command { get; } = request;

    /// <summary>The type of the innermost message whose failure is rolled back.</summary>
    internal Type Request { get; private set; } = request;

    internal TransactionMessages Messages { get; } = new();

    internal TransactionReplies Replies { get; } = new(boundary.Context, shared);

    internal NestedCommandChangeSaver NestedSaver => field ??= new(this);

    /// <summary>The actions that the handlers have passed to <see cref="IAfterCommit"/>.</summary>
    internal List<Func<Task>> Actions { get; } = [];

    /// <summary>Whether the handler and its behaviors have returned, whichever state the transaction is in.</summary>
    internal bool HasCommandReturned { get; private set; }

    /// <summary>A context outside the transaction through which the handler has changed rows.</summary>
    internal Type? WrittenOutside { get; private set; }

    /// <summary>The length of the chain of domain events that led to those now being published.</summary>
    internal int EventDepth { get; private set; }

    /// <summary>Whether the transaction has enqueued a message or published a domain event.</summary>
    internal bool HasEvents => Messages.Count > 0 || _hasDomainEvents;

    /// <summary>The statements that are sent with the commit; null if Entity Framework commits alone.</summary>
    internal BatchedCommit? Batch { get; private set; }

    public void Enqueued(MessageEnvelope message)
    {
        Messages.RecordEnqueued(message.Id);
        CheckForEmptyKeys($"the event {message.Name}", message.Payload);
    }

    /// <summary>Checks a new event, job or nested command for a key that has not been generated yet.</summary>
    internal void CheckForEmptyKeys(string place, object message) =>
        Guards.Get<KeyCopyGuard>().CheckMessage(place, message);

    /// <summary>Whether a context takes part in the transaction.</summary>
    internal bool Contains(DbContext? other) => ReferenceEquals(Context, other) || Contexts.HasJoined(other);

    /// <summary>Begins the transaction if necessary, and makes sure that the next statement belongs to it.</summary>
    internal async Task RequireAsync(CancellationToken cancellationToken)
    {
        Exception? error = _lastDatabaseError;
        _lastDatabaseError = null;
        if (_state == UnitOfWorkState.Active && boundary.HasBegun
            && await boundary.HasEndedAsync(asksServer: error is not null).ConfigureAwait(false))
        {
            Doom(error ?? TransactionBoundary.DescribeEnd(Request, cause: null));
        }

        if (_rollbackCause is not null)
            ExceptionDispatchInfo.Throw(_rollbackCause);
        if (_state == UnitOfWorkState.NotStarted)
        {
            MoveTo(UnitOfWorkState.Active);
            await boundary.BeginAsync(Request, cancellationToken).ConfigureAwait(false);
            Contexts.Begin();
            await (_onStarted?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
        }

        if (_handOff is not null && _state == UnitOfWorkState.Active)
            await _handOff.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Runs an action now, or right after the transaction begins. Only the latest action is kept.</summary>
    internal Task WhenStartedAsync(Func<Task> action)
    {
        _onStarted = action;
        return _state is UnitOfWorkState.Active ? action() : Task.CompletedTask;
    }

    /// <summary>Uses the transaction of the application as it is, without a savepoint.</summary>
    internal void Attach() => MoveTo(UnitOfWorkState.Active);

    /// <summary>Prevents the commit. Returns the first cause, which may be an earlier one.</summary>
    internal Exception Doom(Exception cause)
    {
        _rollbackCause ??= cause;

        // A task that the handler has left running can fail after the end, so a rejected transition is no error.
        _ = TryMoveTo(UnitOfWorkState.Doomed);
        return _rollbackCause;
    }

    internal void UseBatch(BatchedCommit batch) => Batch = batch;

    internal Task CommitAsync()
    {
        MoveTo(UnitOfWorkState.Committing);
        return boundary.CommitAsync();
    }

    /// <inheritdoc cref="TransactionLocks.FindLoss"/>
    internal CatgaError? FindLostLock() => _handOff?.Locks.FindLoss();

    public async ValueTask DisposeAsync()
    {
        MoveTo(UnitOfWorkState.Ended);
        try
        {
            await boundary.EndAsync(_rollbackCause).ConfigureAwait(false);
        }
        finally
        {
            if (_handOff is not null)
                await _handOff.Locks.EndAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Adds a callback, which gets true if it is certain that the transaction was committed.</summary>
    internal void OnEnded(Action<bool> callback) => _onEnded += callback;

    internal void NotifyEnded(bool isCommitted)
    {
        if (IsEnlisted && _onEnded is { } wake)
            shared.Callers.WakeAfterEnd(Context, services, () => wake(false));
        else
            _onEnded?.Invoke(isCommitted);
    }

    /// <summary>Called after the command succeeds. An attempt that a behavior left running is not undone.</summary>
    internal void RecordCommandReturn()
    {
        HasCommandReturned = true;
        if (_runningAttempt is { } attempt)
            Guards.Get<FailedAttemptGuard>().Record(attempt);
    }

    /// <summary>Records a database error, which the handler may catch. The server may have rolled back.</summary>
    internal void RecordError(Exception failure)
    {
        if (TransactionBoundary.IsBusy(failure))
            ContextLog.ConnectionIsBusy(shared.Warnings, Request.Name);
        if (Context.Dialect().EndsTransactionSilently(failure))
            Doom(failure);
        else if (failure is DbException or { InnerException: DbException })
            _lastDatabaseError = failure;
    }

    internal void RecordWriteOutside(Type context) => WrittenOutside = context;

    internal void RecordIdCheck(string name) => shared.LostChanges.CheckIsolation(Context, name);

    /// <summary>Writes rows of Catga while the handler runs.</summary>
    internal async Task<T> WriteAsync<T>(Func<DbContext, Task<T>> write, CancellationToken cancellationToken)
    {
        if (IsOutsideAmbientTransaction)
            throw LostChangesPolicy.DescribeSchedulerNotEnlisted();

        await RequireAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await write(Context).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            RecordError(failure);
            throw;
        }
    }

    /// <summary>Calls the handlers of domain events in the scope of the handler.</summary>
    internal async Task PublishAsync(List<INotification> events, int depth, CancellationToken cancellationToken)
    {
        events.ForEach(each => Scope.OnHandling?.Invoke(each.GetType()));
        events.ForEach(each => CheckForEmptyKeys($"the domain event {each.GetType().Name}", each));
        int before = EventDepth;
        EventDepth = depth;
        _hasDomainEvents = true;
        try
        {
            await services.GetRequiredService<DomainEventPublisher>().PublishAsync(events, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Guards.Get<DomainEventGuard>().Failure = failure;
            throw;
        }
        finally
        {
            EventDepth = before;
        }
    }

    /// <summary>Makes a nested request the innermost one, and returns what its checkpoint must restore.</summary>
    internal CheckpointState Enter(Type nested, bool isAttempt)
    {
        CheckpointState saved =
            new(Request, _runningAttempt, Messages.Count, Replies.Count, Actions.Count, Guards.PrepareUndo());
        (Request, _runningAttempt) = (nested, isAttempt ? nested : _runningAttempt);
        return saved;
    }

    /// <summary>Returns to the outer request. If the inner one is undone, forgets what it has added.</summary>
    internal void Leave(CheckpointState saved, bool isUndone)
    {
        Request = saved.Request;
        _runningAttempt = saved.Attempt;
        _onStarted = null;
        if (!isUndone)
            return;

        Messages.DiscardAfter(saved.Messages);
        Replies.DiscardAfter(saved.Replies);
        Actions.RemoveRange(saved.Actions, Actions.Count - saved.Actions);
        saved.UndoGuards?.Invoke();
    }

    internal CallerEntitySnapshot CreateSnapshot(Type nested, object? retried) =>
        new(nested, Scope) { Request = retried };

    /// <summary>Protects the messages so far from a rollback to the savepoint that is created next.</summary>
    internal async Task PrepareSavepointAsync(CancellationToken cancellationToken)
    {
        if (Messages.Seal(() => shared.Replies.CreateMarker(Request.Name)) is { } marker)
            await ReplyStatements.InsertMarkerAsync(Context, marker, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Saves the changes of the handlers and their messages.</summary>
    internal async Task SaveAsync(CancellationToken cancellationToken)
    {
        await SaveChangesAsync(isLast: false, cancellationToken).ConfigureAwait(false);
        OutboxRow[] messages = await Messages.TakeAsync(Context, cancellationToken).ConfigureAwait(false);
        await Context.InsertAsync(messages, cancellationToken).ConfigureAwait(false);
    }

    // The outbox of the handler can be closed already, but an interceptor of the save can still enqueue messages.
    internal async Task SaveChangesAsync(bool isLast, CancellationToken cancellationToken)
    {
        await RequireAsync(cancellationToken).ConfigureAwait(false);
        OutboxSession session = services.GetRequiredService<OutboxBuffer>().StartSession();
        try
        {
            await Saver.SaveAllAsync(isLast, cancellationToken).ConfigureAwait(false);
        }
        catch (DbUpdateException) when (Context.Database.AutoSavepointsEnabled && _rollbackCause is null)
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

    private void MoveTo(UnitOfWorkState next)
    {
        if (TryMoveTo(next))
            return;

        // A task that the handler has left running can prevent the commit at any time, so throw its cause.
        if (_state == UnitOfWorkState.Doomed)
            ExceptionDispatchInfo.Throw(_rollbackCause!);
        throw new InvalidOperationException($"The transaction of {Request.Name} cannot go from {_state} to {next}.");
    }

    private bool TryMoveTo(UnitOfWorkState next)
    {
        for (UnitOfWorkState current = _state; current.CanMoveTo(next); current = _state)
        {
            if (Interlocked.CompareExchange(ref _state, next, current) == current)
                return true;
        }

        return false;
    }

    private async Task AppendAsync(OutboxSession session, CancellationToken cancellationToken)
    {
        if (session.TakeMessages() is { Count: > 0 } messages)
        {
            _ = (await services.GetRequiredService<IOutboxStore>().AppendAsync(messages, cancellationToken)
                .ConfigureAwait(false)).GetValueOrThrow();
        }
    }

    internal readonly record struct CheckpointState(
        Type Request, Type? Attempt, int Messages, int Replies, int Actions, Action? UndoGuards);
}
