using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>
/// The other contexts that a command uses during its transaction. Each one either joins the transaction, or is
/// monitored so that its changes are not lost silently.
/// </summary>
/// <remarks>The scope's remaining contexts are left alone, because a parallel task may be using them.</remarks>
internal sealed class SecondaryContextEnlistment(
    DbContext own, ScopeContexts scope, LostChangesPolicy policy, Type request)
    : IDisposable
{
    internal const string SharingRemedy = "If both use one database, give them the same connection string, and set the "
        + "schema with HasDefaultSchema instead of Search Path. Otherwise, mark the handlers that change it with "
        + "[NotTransactional], and let them call SaveChangesAsync.";

    private const int MaxSaves = 100;

    private readonly List<BorrowedConnection> _inside = [];
    private readonly List<DbContext> _outside = [];
    private readonly List<DbContext> _used = [];
    private readonly List<CollectionEntry> _unloadedCollections = [];
    private Action? _attachAgain;
    private bool _hasBegun;

    /// <summary>Whether any context of the command has unsaved changes.</summary>
    internal bool HaveChanges => _used.Prepend(own).Any(ScopeContexts.HasChanges);

    /// <summary>Tells whether the calling code runs as a part of a transaction, and not beside it.</summary>
    internal required Func<bool> IsInTransaction { get; init; }

    /// <summary>Called for each context that joins the transaction.</summary>
    internal Action<DbContext>? OnContextJoined { get; set; }

    /// <summary>All contexts in the transaction, including the one that began it.</summary>
    internal IEnumerable<DbContext> Members => Inside.Prepend(own);

    internal RepeatedSaveGuard Saves => field ??= new(policy, request);

    private IEnumerable<DbContext> Inside => _inside.Select(other => other.Context).Where(ScopeContexts.IsAlive);

    /// <summary>Records the contexts that the command's handlers inject or create, until this is disposed.</summary>
    internal void Track(HandlerDatabaseAccessInspector inspector, IEnumerable<DbContext> changedBySender)
    {
        scope.OnContextCreated = context => Use(IsInTransaction() ? context : null);
        scope.OnHandling = UseInjected;
        foreach (DbContext context in changedBySender)
            Use(context);
        UseInjected(request);

        void UseInjected(Type message)
        {
            foreach (DbContext context in scope.All)
            {
                if (!ReferenceEquals(context, own) && (inspector.MayInject(message, context)
                    || (ContextInspection.IsIdle(context) && inspector.MayGetEntity(message, context))))
                {
                    Use(context);
                }
            }
        }
    }

    /// <summary>Records that the command uses a context. It joins when the transaction has begun.</summary>
    internal void Use(DbContext? context)
    {
        if (context is null || ReferenceEquals(context, own) || !scope.All.Contains(context))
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
        Saves.Watch(own);
        _hasBegun = true;
        _used.ForEach(Add);
    }

    internal bool Contains(DbContext? context) => _inside.Exists(each => ReferenceEquals(each.Context, context));

    /// <summary>Saves the contexts in the transaction.</summary>
    /// <param name="isLast">Whether the commit follows, so that changes which remain are lost.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async Task SaveAsync(bool isLast, CancellationToken cancellationToken)
    {
        if (await Saves.SaveAsync(own, cancellationToken).ConfigureAwait(false) && isLast && _inside.Count == 0
            && policy.Options.SavesFollowUpChanges && ScopeContexts.HasChanges(own)
            && await new FollowUpChangeSaver(own, scope, Saves).RunAsync(cancellationToken).ConfigureAwait(false)
                is { } lost)
        {
            policy.ReportChangesAfterLastSave(request, lost);
        }

        if (_inside.Count > 0)
            await SaveAllAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Throws an exception if the commit would leave changes of the handler unsaved.</summary>
    internal void RequireNoChangesOutside()
    {
        if (_outside.Find(ScopeContexts.HasChanges) is { } left)
            throw CreateRefusal(left);
    }

    /// <summary>Reloads tracked entities, including the caller's, so that the handler sees current values.</summary>
    /// <param name="keepsVersioned">Whether entities with a concurrency token keep their other values too.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async Task ReloadAsync(bool keepsVersioned, CancellationToken cancellationToken)
    {
        foreach (DbContext context in Members.ToArray())
        {
            EntityEntry[] entries =
            [
                .. context.ChangeTracker.Entries().Where(each => each.State != EntityState.Added
                    && !(keepsVersioned && each.Metadata.GetProperties().Any(column => column.IsConcurrencyToken))),
            ];
            foreach (IGrouping<IEntityType, EntityEntry> type in entries.GroupBy(entry => entry.Metadata))
                Array.ForEach(await StalePartDetector.FindAsync(type, cancellationToken).ConfigureAwait(false), Detach);

            await EntityReloader.ReloadAsync(entries, TakesToken, cancellationToken).ConfigureAwait(false);
            foreach (EntityEntry entry in entries.Where(each => each.State != EntityState.Detached))
                await ReloadCollectionsAsync(entry, cancellationToken).ConfigureAwait(false);
        }

        // The caller may have compared the token with the version that its user has edited.
        bool TakesToken(IEntityType type)
        {
            ContextLog.KeepsToken(policy.Warnings, request.Name, type.ClrType.Name);
            return false;
        }
    }

    public void Dispose()
    {
        (scope.OnContextCreated, scope.OnHandling) = (null, null);
        Saves.Dispose();
        foreach (CollectionEntry items in _unloadedCollections)
            items.IsLoaded = true;
        _attachAgain?.Invoke();
        _outside.ForEach(context => context.SavingChanges -= CheckSave);
        _inside.ForEach(other => other.Context.SavingChanges -= RefuseParallelSave);
        _inside.ForEach(other => other.Dispose());
    }

    // The caller's query may have had a filter, so a collection is loaded only if the model or the handler asks for it.
    private async Task ReloadCollectionsAsync(EntityEntry entry, CancellationToken cancellationToken)
    {
        foreach (CollectionEntry items in EntityReloader.FindLoadedCollections(entry))
        {
            items.IsLoaded = false;
            _unloadedCollections.Add(items);
            if (items.Metadata.IsEagerLoaded)
                await items.LoadAsync(cancellationToken).ConfigureAwait(false);
            else
                ContextLog.StaysStale(policy.Warnings, request.Name, entry.Metadata.ClrType.Name);
        }
    }

    // The handler's query then loads the row again. A later change to the detached entity fails the next save.
    private void Detach(EntityEntry stale)
    {
        EntityEntry[] entries = [.. StalePartDetector.WithOwned(stale)];

        // The caller has changed the entity, so the difference can be its own change.
        if (Array.Exists(entries, entry => entry.State != EntityState.Unchanged) || HasRemovedPart(stale))
            return;

        _attachAgain += PrepareAttach(entries);
        Array.ForEach(entries, entry => entry.State = EntityState.Detached);
        Array.ForEach(entries, entry => (scope.DetachedEntities ??= new()).Watch(entry, request, EntryOrigin.Query));

        static bool HasRemovedPart(EntityEntry owner) => owner.Context.ChangeTracker.Entries()
            .Any(each => each.State == EntityState.Deleted && each.Metadata.IsMappedToJson());
    }

    // Unless the handler has loaded the row again, the caller goes on with its entity.
    private static Action PrepareAttach(EntityEntry[] entries)
    {
        (EntityEntry owner, ChangeTracker tracker) = (entries[0], entries[0].Context.ChangeTracker);
        IKey key = owner.Metadata.FindPrimaryKey()!;
        bool isReplaced = false;
        tracker.Tracked += Compare;
        return () =>
        {
            tracker.Tracked -= Compare;
            if (!isReplaced && ScopeContexts.IsAlive(owner.Context))
                Array.ForEach(entries, entry => entry.State = EntityState.Unchanged);
        };

        void Compare(object? sender, EntityTrackedEventArgs other) =>
            isReplaced |= other.Entry.Metadata.FindPrimaryKey() == key && key.Properties.All(part =>
                part.GetKeyValueComparer().Equals(other.Entry.CurrentValues[part], owner.CurrentValues[part]));
    }

    // Its rows would be rolled back with the command, although the save has succeeded.
    private void RefuseParallelSave(object? sender, SavingChangesEventArgs saving)
    {
        if (!IsInTransaction())
        {
            throw new InvalidOperationException(
                $"{sender!.GetType().Name} cannot be saved, because it is in the transaction of {request.Name}, which "
                + "is running in parallel. Await the command first, or use another service scope.");
        }
    }

    /// <summary>Saves until no context has changes. Saving one can publish events that change another.</summary>
    private async Task SaveAllAsync(CancellationToken cancellationToken)
    {
        for (int round = 0; round < MaxSaves; round++)
        {
            await Saves.SaveAsync(own, cancellationToken).ConfigureAwait(false);
            foreach (DbContext other in Inside.ToArray())
                await Saves.SaveAsync(other, cancellationToken).ConfigureAwait(false);

            if (Members.Where(ScopeContexts.HasChanges).All(Saves.IsGivenUp))
                return;
        }

        throw new InvalidOperationException(
            $"The contexts of {request.Name} still have changes after they were saved {MaxSaves} times. Check for an "
            + "interceptor that suppresses the save or changes entities afterward.");
    }

    private void Add(DbContext context)
    {
        if (!ScopeContexts.IsAlive(context))
            return;

        if (policy.CanShare(context, own))
        {
            OnContextJoined?.Invoke(context);
            Saves.Watch(context);
            _inside.Add(new(context, own));
            context.SavingChanges += RefuseParallelSave;
        }
        else if (!context.ChangeTracker.HasChanges()) // Earlier changes belong to the sender of the request.
        {
            _outside.Add(context);
            context.SavingChanges += CheckSave;
        }
    }

    private void CheckSave(object? sender, SavingChangesEventArgs saving)
    {
        var context = (DbContext)sender!;
        if (!context.ChangeTracker.HasChanges() || IsJoinedByHand(context))
            return;

        // A context whose interceptors keep it out of the transaction can only be saved by its handler.
        if (!IsOutsideForItsSetup(context))
            throw CreateRefusal(context);

        ContextLog.SavesOutside(policy.Warnings, request.Name, context.GetType().Name);
    }

    private bool IsOutsideForItsSetup(DbContext context) => BorrowedConnection.CanBorrow(context, own);

    internal bool IsJoinedByHand(DbContext context) =>
        context.Database.IsRelational()
        && context.Database.CurrentTransaction?.GetDbTransaction() is { } transaction
        && ReferenceEquals(transaction, own.Database.CurrentTransaction?.GetDbTransaction());

    private InvalidOperationException CreateRefusal(DbContext context) => new(
        $"The {request.Name} handler changed {context.GetType().Name}, which is not part of the transaction of "
        + $"{own.GetType().Name}, so nothing is saved. " + FindRemedy(context));

    private string FindRemedy(DbContext context) => IsOutsideForItsSetup(context)
        ? "It configures its connections differently, so the handler must save it itself. If that configuration does "
            + "not restrict privileges, set Catga:Database:SharesDespiteInterceptors to true."
        : SharingRemedy;
}
