using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>What the contexts of a sender contain when it sends a request.</summary>
internal sealed class SenderContextSnapshot : IDisposable
{
    private ChangeTracker[] _trackers = [];
    private HashSet<object>? _trackedEntities;
    private Action<Type>? _onChanged;

    internal bool HasTransaction { get; set; }

    internal bool HasUnsavedChanges { get; private set; }

    internal void Read(IEnumerable<DbContext> contexts, Func<DbContext, bool> hasEvents)
    {
        DbContext[] alive = [.. contexts.Where(ScopeContexts.IsAlive)];
        HasUnsavedChanges = UnsavedChangesReporter.Find(alive) is not null || alive.Any(hasEvents);
        _trackers = Array.ConvertAll(alive, context => context.ChangeTracker);
        _trackedEntities = new(
            alive.SelectMany(context => new TrackedEntries(context).Entities), ReferenceEqualityComparer.Instance);
    }

    /// <summary>Reports each change to an entity that was tracked before the send.</summary>
    internal void Watch(Action<Type> onChanged)
    {
        _onChanged = onChanged;
        foreach (ChangeTracker tracker in _trackedEntities is { Count: > 0 } ? _trackers : [])
            tracker.StateChanged += OnStateChanged;
    }

    public void Dispose()
    {
        foreach (ChangeTracker tracker in _trackers.Where(each => ScopeContexts.IsAlive(each.Context)))
            tracker.StateChanged -= OnStateChanged;
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (TrackedEntries.IsUnsaved(change.Entry) && _trackedEntities!.Contains(change.Entry.Entity))
            _onChanged!(change.Entry.Metadata.ClrType);
    }
}
