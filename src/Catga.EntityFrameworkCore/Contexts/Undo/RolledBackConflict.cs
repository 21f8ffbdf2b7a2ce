using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>An entry of a concurrency exception, after the rollback of the handler whose save has failed.</summary>
/// <remarks>
/// If the entity was tracked before the handler ran, the rollback has restored its values. The entry reads them from
/// the entity, so it no longer shows the handler's change.
/// </remarks>
/// <param name="rejected">The values that the database has rejected.</param>
internal sealed class RolledBackConflict(EntryValueSnapshot rejected)
{
    internal EntityEntry Entry => rejected.Entry;

    /// <summary>The outermost request that was rolled back.</summary>
    internal required Type Request { get; set; }

    /// <summary>The request whose sender has received the exception; null while only a behavior has.</summary>
    internal object? Message { get; set; }

    /// <summary>Where the entity comes from; null if it was tracked before the handler ran.</summary>
    internal EntryOrigin? Origin { get; set; }

    /// <summary>The sequence number of the rollback within its scope.</summary>
    internal int Number { get; set; }

    /// <summary>Whether a save has failed because it would omit the resolved change.</summary>
    internal bool IsRefused { get; set; }

    /// <summary>Whether the application has resolved the conflict so that a save would change the row.</summary>
    internal bool IsResolved => Entry.State switch
    {
        EntityState.Detached => false,
        EntityState.Added => rejected.State != EntityState.Added,
        EntityState.Deleted => rejected.HasOtherOriginals,
        _ => rejected.HasOtherOriginals && (new EntryValueSnapshot(Entry).DiffersFromRow()
            || (Entry.State == EntityState.Modified && !RestoredValues.HasOtherValues && rejected.DiffersFromRow())),
    };

    /// <summary>The values that Catga has left in the entity.</summary>
    private EntryValueSnapshot RestoredValues { get => field ?? rejected; set; }

    /// <summary>Records Catga's own changes to the entity, so that they do not count as the application's.</summary>
    internal void RecordRestored() => RestoredValues = new(Entry);

    /// <summary>Whether the application has repeated the handler's change on a tracked entity.</summary>
    internal bool IsRepeated() => ScopeContexts.IsAlive(Entry.Context) && Entry.Context.ChangeTracker.Entries().Any(
        tracked => tracked.Metadata == Entry.Metadata && TrackedEntries.IsUnsaved(tracked) && HasSameKey(tracked)
            && Repeats(tracked));

    /// <summary>Gives a tracked entity the original values that the application has set, before a retry.</summary>
    internal void ApplyOriginalValues()
    {
        if (rejected.HasOtherOriginals && new TrackedEntries(Entry.Context).FindNewest(Entry) is { } tracked)
            tracked.OriginalValues.SetValues(Entry.OriginalValues);
    }

    // A repeat can compute other values from the current row.
    private bool Repeats(EntityEntry tracked) =>
        rejected.State == EntityState.Deleted ? tracked.State == EntityState.Deleted
        : ReferenceEquals(tracked.Entity, Entry.Entity) && Origin is null ? rejected.IsEditedAgain(RestoredValues)
        : rejected.IsEditedIn(tracked);

    private bool HasSameKey(EntityEntry tracked)
    {
        IReadOnlyList<IProperty> key = Entry.Metadata.FindPrimaryKey()!.Properties;
        return key.All(part =>
            part.GetKeyValueComparer().Equals(tracked.Property(part).CurrentValue, Entry.Property(part).CurrentValue));
    }
}
