using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Update;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Keeps the snapshots of a context's unchanged entities for the next command.</summary>
/// <remarks>
/// Each command takes a snapshot of its caller's entities, and detects changes several times. Comparing an entity with
/// its snapshot costs much less than either. The cache ends with its scope, even if a pool keeps the context.
/// </remarks>
internal sealed class SnapshotCache(DbContext context)
{
    // Detection in single entries is slower than in the whole context, so it must save most of the work.
    private const int SkippedPerDetected = 4;
    private const int AlwaysExamined = 16;

    private static readonly ConditionalWeakTable<DbContext, WeakReference<SnapshotCache>> Snapshots = [];

    private readonly IUpdateAdapter _tracker = TrackedEntries.CreateAdapter(context);
    private Dictionary<IUpdateEntry, EntitySnapshot> _known = [];
    private bool _hasEntryChanged;

    /// <summary>Detects changes, and returns a snapshot of each entity.</summary>
    internal static List<EntitySnapshot> Capture(DbContext context, ScopeContexts scope)
    {
        if (Find(context) is not { } cache)
        {
            if (!TrackedEntries.WithoutDetection(context, () => context.ChangeTracker.Entries().Any()))
                return [];
            Snapshots.AddOrUpdate(context, new(cache = new(context)));
        }

        scope.KeepAlive(cache);
        return cache.Capture();
    }

    /// <summary>Does the automatic change detection, but skips the entities that match their snapshots.</summary>
    internal static void DetectChanges(DbContext context)
    {
        if (!context.ChangeTracker.AutoDetectChangesEnabled)
            return;

        if (Find(context) is { } cache)
            cache.DetectChanges(proven: null);
        else
            context.ChangeTracker.DetectChanges();
    }

    private static SnapshotCache? Find(DbContext context) =>
        Snapshots.TryGetValue(context, out WeakReference<SnapshotCache>? weak)
        && weak.TryGetTarget(out SnapshotCache? cache)
            ? cache
            : null;

    // Detection in one entry includes its principals, each time with all items of their collections.
    private static bool IsInCollection(IUpdateEntry entry) => entry.EntityType.GetForeignKeys()
        .Any(key => key.PrincipalEntityType.GetNavigations().Any(each => each.IsCollection)
            || key.PrincipalEntityType.GetForeignKeys().Any() || key.PrincipalEntityType.GetSkipNavigations().Any());

    private List<EntitySnapshot> Capture()
    {
        ChangeTracker tracker = context.ChangeTracker;
        tracker.StateChanged -= Forget;
        tracker.StateChanged += Forget;
        tracker.Tracked -= Forget;
        tracker.Tracked += Forget;

        // Without detection, an unchanged entry can hide a change, so its snapshot proves nothing later.
        bool isDetected = tracker.AutoDetectChangesEnabled;
        _hasEntryChanged = false;
        List<EntitySnapshot> all = new(_known.Count + AlwaysExamined);
        List<(IUpdateEntry Entry, int Index)>? others = isDetected ? DetectChanges(all) : null;
        if (others is null || _hasEntryChanged)
        {
            all.Clear();
            TrackedEntries.WithoutDetection(context, () => all.AddRange(_tracker.Entries.Select(Take)));
        }
        else
        {
            TrackedEntries.WithoutDetection(context, () => others.ForEach(each => all[each.Index] = Take(each.Entry)));
        }

        // Clearing the tracker raises no event.
        if (_known.Count > 2 * all.Count)
            _known = [];
        return all;

        EntitySnapshot Take(IUpdateEntry entry) =>
            Find(entry) ?? (isDetected ? _known[entry] = new(entry, true) : new(entry, false));
    }

    /// <summary>Returns the entries that it has examined, or null if it has examined the whole context.</summary>
    /// <param name="proven">Receives the snapshots of the other entries, with a gap for each examined one.</param>
    private List<(IUpdateEntry Entry, int Index)>? DetectChanges(List<EntitySnapshot>? proven)
    {
        var few = TrackedEntries.WithoutDetection(context, () => FindFewToDetect(proven));
        if (few is null)
            context.ChangeTracker.DetectChanges();
        few?.ForEach(static each => each.Entry.ToEntityEntry().DetectChanges());
        return few;
    }

    /// <summary>Lists the entries that may have changed; null if detection in the whole context is faster.</summary>
    private List<(IUpdateEntry Entry, int Index)>? FindFewToDetect(List<EntitySnapshot>? proven)
    {
        List<(IUpdateEntry, int)> others = [];
        int skipped = 0;
        foreach (IUpdateEntry entry in _tracker.Entries)
        {
            EntitySnapshot? known = Find(entry);
            if (known is { ProvesNoChange: true })
                skipped++;
            else if (others.Count < AlwaysExamined + (skipped / SkippedPerDetected) && !IsInCollection(entry))
                others.Add((entry, skipped + others.Count));
            else
                return null;
            proven?.Add(known!);
        }

        return skipped > others.Count * SkippedPerDetected ? others : null;
    }

    private EntitySnapshot? Find(IUpdateEntry entry) =>
        _known.TryGetValue(entry, out EntitySnapshot? known) && known.Matches(entry) ? known : null;

    // After a save, the values of the snapshot would be a change again.
    private void Forget(object? sender, EntityEntryEventArgs change)
    {
        _hasEntryChanged = true;
        _known.Remove(change.Entry.AsUpdateEntry());
    }
}
