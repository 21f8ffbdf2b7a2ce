using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The entities that the contexts tracked before a command began. They belong to its caller.</summary>
/// <param name="requestType">The type of the command.</param>
/// <param name="scope">The contexts of the scope.</param>
internal sealed class CallerEntitySnapshot(Type requestType, ScopeContexts scope) : IDisposable
{
    private readonly List<ContextSnapshot> _contexts = [];
    private readonly int _earlierConflicts = scope.ConflictCount;

    /// <summary>The command; null if it is never retried.</summary>
    internal object? Request { get; set; }

    /// <summary>Called after the last rollback. <see cref="RestoreRequest"/> keeps all later changes.</summary>
    internal Action? OnFailed { get; set; }

    internal bool IsEmpty => _contexts.TrueForAll(each => each.IsEmpty);

    private DetachedEntityMonitor DetachedEntities => scope.DetachedEntities ??= new();

    /// <summary>Takes a snapshot of a context's entities, unless an earlier attempt already did.</summary>
    internal void Keep(DbContext context)
    {
        if (!_contexts.Exists(each => ReferenceEquals(each.Context, context)))
            _contexts.Add(new(context, Request, scope));
    }

    /// <summary>Undoes in memory what the database has rolled back, so that no later save repeats it.</summary>
    /// <param name="failure">The caller's exception. Its entries keep the values that the database rejected.</param>
    /// <param name="isRetry">Whether the handler runs again.</param>
    internal void Restore(Exception? failure = null, bool isRetry = false)
    {
        IReadOnlyList<EntityEntry> refused =
            (failure as DbUpdateException ?? failure?.InnerException as DbUpdateException)?.Entries ?? [];
        HashSet<object> listed = new(refused.Select(entry => entry.Entity), ReferenceEqualityComparer.Instance);
        scope.Conflicts?.RecordRollback(_earlierConflicts);
        EntryValueSnapshot[] conflicts = failure is DbUpdateConcurrencyException
            ? [.. refused.Where(entry => ScopeContexts.IsAlive(entry.Context))
                .Select(entry => new EntryValueSnapshot(entry))]
            : [];
        foreach (ContextSnapshot snapshot in _contexts.Where(each => ScopeContexts.IsAlive(each.Context)))
        {
            (scope.TrackerRepair ??= new(scope)).Watch(snapshot.Context);
            List<(EntityEntry, EntryOrigin)> dropped = snapshot.Clear(isRetry, entity => !listed.Contains(entity));
            snapshot.Restore();
            foreach ((EntityEntry entry, EntryOrigin origin) in dropped)
                DetachedEntities.Watch(entry, requestType, origin);
            foreach (EntryValueSnapshot conflict in
                conflicts.Where(each => snapshot.Context.Equals(each.Entry.Context)))
                (scope.Conflicts ??= new(DetachedEntities)).Watch(conflict, requestType);
        }

        if (isRetry || OnFailed is null)
            return;

        _contexts.ForEach(static each => each.RecordFailure());
        OnFailed();
    }

    /// <summary>Gives the untracked entities in the command their former keys, values and events.</summary>
    internal void RestoreRequest() => _contexts.ForEach(static each => each.RestoreCarried());

    public void Dispose() => _contexts.ForEach(static each => each.Dispose());
}
