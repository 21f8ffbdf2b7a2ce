using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The entities that a context tracked before a command, and those it has tracked since.</summary>
internal sealed class ContextSnapshot : IDisposable
{
    private readonly ChangeTracker _tracker;
    private readonly List<EntitySnapshot> _entities;
    private readonly Dictionary<object, ObjectSnapshot> _carriedObjects = new(ReferenceEqualityComparer.Instance);

    // A handler that works in batches clears its context, and expects that to free the memory.
    private readonly ConditionalWeakTable<object, NewlyTrackedEntry> _arrivals = [];

    internal ContextSnapshot(DbContext context, object? request, ScopeContexts scope)
    {
        Context = context;
        _tracker = context.ChangeTracker;
        _entities = SnapshotCache.Capture(context, scope);
        foreach (var carried in request is null ? [] : RequestEntityFinder.Find(request, context.Model))
            _carriedObjects.Add(carried.Entity, new(carried.Entity, carried.Type));
        _tracker.Tracked += OnTracked;
        _tracker.StateChanged += OnStateChanged;
    }

    internal DbContext Context { get; }

    internal bool IsEmpty => _entities.Count == 0;

    /// <summary>Clears the context, and returns the entries that were tracked after the snapshot.</summary>
    /// <param name="isRetry">Whether the handler runs again, and so needs its command in the original state.</param>
    /// <param name="resets">Selects the entities to reset to their loaded values.</param>
    internal List<(EntityEntry Entry, EntryOrigin Origin)> Clear(bool isRetry, Func<object, bool> resets)
    {
        // The rollback of a nested command has tracked the snapshot's own entities again, but they are not new.
        foreach (EntitySnapshot kept in _entities)
            _arrivals.Remove(kept.Entity);

        TrackedEntries tracked = new(Context);
        NewlyTrackedEntry[] arrivals = [.. _arrivals
            .Where(each => tracked.FindNewest(each.Value.Entry) is not null && !_carriedObjects.ContainsKey(each.Key))
            .Select(each => each.Value)];

        // Without a reset, assigning the same value again would not be detected as a change.
        EntryValueSnapshot[] loaded =
        [
            .. from each in arrivals
               where each.Origin == EntryOrigin.Query && resets(each.Entry.Entity)
               select each.ValuesBeforeSave ?? new(each.Entry),
        ];
        _tracker.Clear();
        Array.ForEach(loaded, static entity => entity.Reset());
        _tracker.Clear();
        _arrivals.Clear();
        if (isRetry)
            RestoreCarried();
        return [.. arrivals.Select(each => (each.Entry, each.Origin))];
    }

    internal void RecordFailure()
    {
        foreach (ObjectSnapshot entity in _carriedObjects.Values)
            entity.RecordFailure();
    }

    internal void RestoreCarried()
    {
        foreach (ObjectSnapshot entity in _carriedObjects.Values)
            entity.Restore();
    }

    /// <summary>Tracks the snapshot's entities in the cleared context, and returns their entries.</summary>
    internal EntityEntry[] Restore()
    {
        _entities.ForEach(static entity => entity.RestoreObject());
        EntityEntry[] entries = TrackedEntries.WithoutDetection(
            Context, () => _entities.OrderBy(each => each.TrackingOrder).Select(each => each.Track(Context)).ToArray());

        // Tracking has put deleted entities back into the collections from which the caller has removed them.
        _entities.ForEach(static entity => entity.RestoreCollections());
        _arrivals.Clear();
        return entries;
    }

    public void Dispose()
    {
        _tracker.Tracked -= OnTracked;
        _tracker.StateChanged -= OnStateChanged;
    }

    // The rollback of a nested command tracks an entity again, with a new entry.
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked) => _arrivals.AddOrUpdate(
        tracked.Entry.Entity,
        _arrivals.TryGetValue(tracked.Entry.Entity, out NewlyTrackedEntry? known)
            ? known with { Entry = tracked.Entry }
            : new(tracked.Entry, tracked.FromQuery ? EntryOrigin.Query : EntryOrigin.Application));

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change.NewState == EntityState.Modified
            && _arrivals.TryGetValue(change.Entry.Entity, out NewlyTrackedEntry? known))
            known.ValuesBeforeSave ??= new(change.Entry);
    }

    private sealed record NewlyTrackedEntry(EntityEntry Entry, EntryOrigin Origin)
    {
        /// <summary>A save replaces the original values of the entry.</summary>
        internal EntryValueSnapshot? ValuesBeforeSave { get; set; }
    }
}
