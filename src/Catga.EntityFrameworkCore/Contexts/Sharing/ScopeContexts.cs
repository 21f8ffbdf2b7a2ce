using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The contexts that a scope has created so far.</summary>
/// <remarks>
/// Catga must not create a context just to inspect it, because its database can depend on a tenant that is set later.
/// </remarks>
internal sealed class ScopeContexts
{
    // Each attempt has its own copy of a struct. The hash code ignores the content, which a handler can change.
    private static readonly EqualityComparer<object> RequestComparer = EqualityComparer<object>.Create(
        static (first, second) => first is ValueType ? first.Equals(second) : ReferenceEquals(first, second),
        static request => RuntimeHelpers.GetHashCode(request is ValueType ? request.GetType() : request));

    private readonly Lock _lock = new();
    private volatile DbContext[] _all = [];
    private HashSet<SnapshotCache>? _snapshots;
    private ConcurrentDictionary<object, CallerEntitySnapshot?>? _retried;

    /// <summary>The contexts. The application may have disposed some of them.</summary>
    internal IReadOnlyList<DbContext> All => _all;

    /// <summary>Called for each new context.</summary>
    internal Action<DbContext>? OnContextCreated { get; set; }

    /// <summary>Called with the type of each message that is handled inside the scope's transaction.</summary>
    internal Action<Type>? OnHandling { get; set; }

    /// <summary>Called for each event that the scope publishes during the saves of a commit.</summary>
    internal Action<object>? OnPublished { get; set; }

    /// <summary>The requests that <c>[Retry]</c> is running, with the entities of their last failed attempt.</summary>
    internal ConcurrentDictionary<object, CallerEntitySnapshot?> Retried =>
        LazyInitializer.EnsureInitialized(ref _retried, static () => new(RequestComparer));

    /// <summary>Whether <see cref="Retried"/> may have entries. Most scopes never need it.</summary>
    internal bool HasRetried => _retried is not null;

    /// <summary>The entities that rollbacks have detached; null before the first one.</summary>
    internal DetachedEntityMonitor? DetachedEntities { get; set; }

    /// <summary>The concurrency conflicts that were rolled back; null before the first one.</summary>
    internal RolledBackConflictMonitor? Conflicts { get; set; }

    internal int ConflictCount => Conflicts?.Count ?? 0;

    /// <summary>The unsaved entries that rollbacks have removed; null before the first rollback.</summary>
    internal ChangeTrackerRepair? TrackerRepair { get; set; }

    /// <summary>Whether a context has not been disposed.</summary>
    internal static bool IsAlive(DbContext context)
    {
        try
        {
            _ = context.Database;
            return true;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    internal static bool HasChanges(DbContext context)
    {
        if (!IsAlive(context))
            return false;

        SnapshotCache.DetectChanges(context);
        return TrackedEntries.WithoutDetection(context, context.ChangeTracker.HasChanges);
    }

    /// <summary>Keeps the snapshots of a context until the scope ends.</summary>
    internal void KeepAlive(SnapshotCache snapshots)
    {
        lock (_lock)
            (_snapshots ??= []).Add(snapshots);
    }

    internal void Add(DbContext context)
    {
        lock (_lock)
        {
            if (_all.Contains(context))
                return;

            _all = [.. _all, context];
        }

        OnContextCreated?.Invoke(context);
    }
}
