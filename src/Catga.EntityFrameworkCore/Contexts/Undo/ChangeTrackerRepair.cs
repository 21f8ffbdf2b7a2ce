using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Update;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Repairs a change tracker after the application has reloaded or detached an entry that it cleared.</summary>
/// <remarks>
/// <c>ChangeTracker.Clear</c> leaves the states of its entries as they are, and applications read them from
/// <c>DbUpdateException.Entries</c>. If the state of such an entry changes, Entity Framework miscounts the pending
/// changes, and a later save writes nothing. Only clearing the tracker again resets that count.
/// </remarks>
internal sealed class ChangeTrackerRepair(ScopeContexts scope)
{
    private readonly ConditionalWeakTable<IUpdateEntry, DbContext> _stale = [];
    private readonly ConditionalWeakTable<object, object?> _detached = [];
    private Func<EntityEntry[]>? _restore;

    /// <summary>Monitors the unsaved entries of a context that is about to be cleared.</summary>
    internal void Watch(DbContext context)
    {
        EntityEntry[] unsaved = [.. new TrackedEntries(context).Unsaved];
        if (unsaved.Length == 0)
            return;

        Array.ForEach(unsaved, entry => _stale.AddOrUpdate(entry.AsUpdateEntry(), context));
        context.ChangeTracker.StateChanging -= TakeSnapshot;
        context.ChangeTracker.StateChanging += TakeSnapshot;
        context.ChangeTracker.StateChanged -= Repair;
        context.ChangeTracker.StateChanged += Repair;
    }

    /// <summary>Whether a rollback has removed an entry.</summary>
    internal bool IsStale(EntityEntry entry) => _stale.TryGetValue(entry.AsUpdateEntry(), out _);

    /// <summary>Whether the application has detached the entity of a removed entry, through any of them.</summary>
    internal bool IsDiscarded(EntityEntry entry) => IsStale(entry) && _detached.TryGetValue(entry.Entity, out _);

    private void TakeSnapshot(object? sender, EntityStateChangingEventArgs change)
    {
        if (!_stale.TryGetValue(change.Entry.AsUpdateEntry(), out DbContext? context))
            return;

        // The entries of the snapshot are about to be cleared too.
        using ContextSnapshot intact = new(context, request: null, scope);
        _restore = intact.Restore;
        Watch(context);
    }

    private void Repair(object? sender, EntityStateChangedEventArgs change)
    {
        EntityEntry stale = change.Entry;
        if (_restore is not { } restore || !_stale.TryGetValue(stale.AsUpdateEntry(), out DbContext? context))
            return;

        _restore = null;
        PropertyValues? reloaded = change.NewState == EntityState.Unchanged ? stale.CurrentValues.Clone() : null;
        context.ChangeTracker.Clear();
        restore();

        // The change applies to an entity that was tracked before the command. Others stay detached.
        if (new TrackedEntries(context).FindNewest(stale) is { } tracked)
        {
            if (reloaded is not null)
            {
                tracked.CurrentValues.SetValues(reloaded);
                tracked.OriginalValues.SetValues(reloaded);
            }

            tracked.State = change.NewState;
            scope.Conflicts?.End(stale);
        }

        // A detached entry can be attached again like any other.
        if (change.NewState == EntityState.Detached)
        {
            _stale.Remove(stale.AsUpdateEntry());
            _detached.TryAdd(stale.Entity, null);
        }
    }
}
