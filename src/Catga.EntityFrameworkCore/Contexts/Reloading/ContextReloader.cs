using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Gives the entities that were tracked before a handler ran their current values.</summary>
/// <remarks>Disposing it gives the caller back what had to be unloaded or detached for that.</remarks>
internal sealed class ContextReloader(ScopeContexts scope, LostChangesPolicy policy, Type request) : IDisposable
{
    private readonly List<CollectionEntry> _unloadedCollections = [];
    private Action? _attachAgain;

    /// <summary>Reloads the tracked entities of a context.</summary>
    /// <param name="context">The context.</param>
    /// <param name="keepsVersioned">Whether entities with a concurrency token keep their other values too.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async Task ReloadAsync(DbContext context, bool keepsVersioned, CancellationToken cancellationToken)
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

        // The caller may have compared the token with the version that its user has edited.
        bool TakesToken(IEntityType type)
        {
            ContextLog.KeepsToken(policy.Warnings, request.Name, type.ClrType.Name);
            return false;
        }
    }

    public void Dispose()
    {
        foreach (CollectionEntry items in _unloadedCollections)
            items.IsLoaded = true;
        _attachAgain?.Invoke();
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
        EntityEntry owner = entries[0];
        ChangeTracker tracker = entries[0].Context.ChangeTracker;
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
}
