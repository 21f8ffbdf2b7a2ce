using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The contexts that a command uses. Each one joins its transaction, or is monitored outside it.</summary>
/// <remarks>The scope's remaining contexts are left alone, because a parallel task may be using them.</remarks>
internal sealed class TransactionContexts(UnitOfWork work) : IDisposable
{
    private readonly DbContext _own = work.Context;
    private readonly ScopeContexts _scope = work.Scope;
    private readonly List<BorrowedConnection> _joined = [];
    private readonly List<DbContext> _used = [];
    private ContextReloader? _reloader;
    private Action? _stopWatching;
    private bool _hasBegun;

    /// <summary>Called for each other context that joins the transaction.</summary>
    internal Action<DbContext>? OnJoined { get; set; }

    /// <summary>Whether any context of the command has unsaved changes.</summary>
    internal bool HaveChanges => _used.Prepend(_own).Any(ScopeContexts.HasChanges);

    /// <summary>All contexts in the transaction, including the one that began it.</summary>
    internal IEnumerable<DbContext> Members => Joined.Prepend(_own);

    /// <summary>The contexts that use the connection of the one that began the transaction.</summary>
    internal IEnumerable<DbContext> Joined => _joined.Select(other => other.Context).Where(ScopeContexts.IsAlive);

    /// <summary>Whether another context has joined, even if it is disposed by now.</summary>
    internal bool HasAnyJoined => _joined.Count > 0;

    /// <summary>Whether the calling code runs as a part of a transaction, and not beside it.</summary>
    private bool IsInTransaction => work.Shared.Current.Transaction is not null;

    /// <summary>Records the contexts that the command's handlers inject or create, until this is disposed.</summary>
    internal void Track(IEnumerable<DbContext> changedBySender)
    {
        Watch(_own);
        _scope.OnContextCreated = context => Use(IsInTransaction ? context : null);
        _scope.OnHandling = UseInjected;
        foreach (DbContext context in changedBySender)
            Use(context);
        UseInjected(work.Command);
    }

    /// <summary>Records that the command uses a context. It joins when the transaction has begun.</summary>
    internal void Use(DbContext? context)
    {
        if (context is null || ReferenceEquals(context, _own) || !_scope.All.Contains(context))
            return;

        lock (_used)
        {
            if (_used.Contains(context))
                return;
            _used.Add(context);
            if (_hasBegun)
                Add(context);
        }
    }

    /// <summary>Called when the transaction has begun.</summary>
    internal void Begin()
    {
        _hasBegun = true;
        _used.ForEach(Add);
    }

    internal bool HasJoined(DbContext? context) => _joined.Exists(each => ReferenceEquals(each.Context, context));

    /// <summary>Whether the application has called <c>UseTransaction</c> on a context.</summary>
    internal bool IsJoinedByHand(DbContext context) =>
        context.Database.IsRelational()
        && context.Database.CurrentTransaction?.GetDbTransaction() is { } transaction
        && ReferenceEquals(transaction, _own.Database.CurrentTransaction?.GetDbTransaction());

    /// <summary>Returns a function that finds the entry which now tracks the entity of an earlier entry.</summary>
    internal Func<EntityEntry, EntityEntry?> CreateNewestFinder()
    {
        Lazy<TrackedEntries[]> now = new(() => [.. Members.Select(context => new TrackedEntries(context))]);
        return entry => now.Value.Select(each => each.FindNewest(entry)).FirstOrDefault(newest => newest is not null);
    }

    /// <summary>Reloads tracked entities, including the caller's, so that the handler sees current values.</summary>
    internal async Task ReloadAsync(bool keepsVersioned, CancellationToken cancellationToken)
    {
        _reloader ??= new(_scope, work.Shared.LostChanges, work.Command);
        foreach (DbContext context in Members.ToArray())
            await _reloader.ReloadAsync(context, keepsVersioned, cancellationToken).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _scope.OnContextCreated = null;
        _scope.OnHandling = null;
        _stopWatching?.Invoke();
        _reloader?.Dispose();
        _joined.ForEach(other => other.Context.SavingChanges -= RefuseParallelSave);
        _joined.ForEach(other => other.Dispose());
    }

    private void UseInjected(Type message)
    {
        HandlerDatabaseAccessInspector inspector = work.Shared.Inspector;
        foreach (DbContext context in _scope.All)
        {
            if (!ReferenceEquals(context, _own) && (inspector.MayInject(message, context)
                || (ContextInspection.IsIdle(context) && inspector.MayGetEntity(message, context))))
            {
                Use(context);
            }
        }
    }

    private void Add(DbContext context)
    {
        if (!ScopeContexts.IsAlive(context))
            return;

        if (work.Shared.LostChanges.CanShare(context, _own))
        {
            OnJoined?.Invoke(context);
            Watch(context);
            _joined.Add(new(context, _own));
            context.SavingChanges += RefuseParallelSave;
        }
        else if (!context.ChangeTracker.HasChanges()) // Earlier changes belong to the sender of the request.
        {
            _stopWatching += work.Guards.Get<OutsideContextGuard>().Watch(context);
        }
    }

    // The saver comes first, because guards ask it which saves are running.
    private void Watch(DbContext context) => _stopWatching += work.Saver.Watch(context) + work.Guards.OnBegun(context);

    // Its rows would be rolled back with the command, although the save has succeeded.
    private void RefuseParallelSave(object? sender, SavingChangesEventArgs saving)
    {
        if (!IsInTransaction)
        {
            throw new InvalidOperationException(
                $"{sender!.GetType().Name} cannot be saved, because it is in the transaction of {work.Command.Name}, "
                + "which is running in parallel. Await the command first, or use another service scope.");
        }
    }
}
