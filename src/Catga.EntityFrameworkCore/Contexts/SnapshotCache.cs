using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Update;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Keeps the snapshots of unchanged entities for the next command.</summary>
/// <remarks>
/// Each command takes a snapshot of its caller's entities, and detects changes several times. Comparing an entity with
/// its snapshot costs much less than either. A snapshot lives only as long as the tracker's entry.
/// </remarks>
internal static class SnapshotCache
{
    // Detection in single entries is slower than in the whole context, so it must save most of the work.
    private const int SkippedPerDetected = 4;
    private const int AlwaysExamined = 16;

    private static readonly ConditionalWeakTable<IUpdateEntry, EntitySnapshot> Snapshots = [];

    /// <summary>Detects changes, and returns a snapshot of each entity.</summary>
    internal static EntitySnapshot[] Capture(DbContext context)
    {
        // Without detection, an unchanged entry can hide a change, so its snapshot proves nothing later.
        bool isDetected = context.ChangeTracker.AutoDetectChangesEnabled;
        DetectChanges(context);
        return TrackedEntries.WithoutDetection(context, () =>
        {
            EntitySnapshot[] all = Array.ConvertAll(
                context.ChangeTracker.Entries().ToArray(),
                entry => Find(entry) ?? (isDetected ? Add(entry) : new(entry)));
            if (all.Length > 0)
            {
                context.ChangeTracker.StateChanged -= Forget;
                context.ChangeTracker.StateChanged += Forget;
            }

            return all;
        });
    }

    /// <summary>Does the automatic change detection, but skips the entities that match their snapshots.</summary>
    internal static void DetectChanges(DbContext context)
    {
        ChangeTracker tracker = context.ChangeTracker;
        if (!tracker.AutoDetectChangesEnabled)
            return;

        if (TrackedEntries.WithoutDetection(context, () => FindFewToDetect(tracker)) is { } few)
            few.ForEach(static entry => entry.DetectChanges());
        else
            tracker.DetectChanges();
    }

    /// <summary>Lists the entries that may have changed; null if detection in the whole context is faster.</summary>
    private static List<EntityEntry>? FindFewToDetect(ChangeTracker tracker)
    {
        (List<EntityEntry> others, int skipped) = ([], 0);
        foreach (EntityEntry entry in tracker.Entries())
        {
            if (Find(entry) is { ProvesNoChange: true })
                skipped++;
            else if (others.Count < AlwaysExamined + (skipped / SkippedPerDetected) && !IsInCollection(entry))
                others.Add(entry);
            else
                return null;
        }

        return skipped > others.Count * SkippedPerDetected ? others : null;
    }

    // Detection in one entry includes its principals, each time with all items of their collections.
    private static bool IsInCollection(EntityEntry entry) => entry.Metadata.GetForeignKeys()
        .Any(key => key.PrincipalEntityType.GetNavigations().Any(each => each.IsCollection)
            || key.PrincipalEntityType.GetForeignKeys().Any() || key.PrincipalEntityType.GetSkipNavigations().Any());

    private static EntitySnapshot? Find(EntityEntry entry) =>
        Snapshots.TryGetValue(entry.AsUpdateEntry(), out EntitySnapshot? known) && known.Matches(entry) ? known : null;

    private static EntitySnapshot Add(EntityEntry entry)
    {
        EntitySnapshot snapshot = new(entry);
        Snapshots.AddOrUpdate(entry.AsUpdateEntry(), snapshot);
        return snapshot;
    }

    // After a save, the values of the snapshot would be a change again.
    private static void Forget(object? sender, EntityStateChangedEventArgs change) =>
        Snapshots.Remove(change.Entry.AsUpdateEntry());
}
