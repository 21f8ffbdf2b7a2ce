using System.Runtime.InteropServices;
using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Catga does not store a value that a save has set in an entity after writing it.</summary>
/// <remarks>
/// An interceptor that encrypts for the write, and then decrypts again, would have its text stored. The command is
/// refused. If the application has turned off <c>SavesFollowUpChanges</c>, the value is left out instead.
/// </remarks>
internal sealed class RewriteGuard(UnitOfWork work) : TransactionGuard
{
    private readonly List<EntityEntry> _written = [];
    private readonly List<(EntityEntry Entry, IProperty Property, object? Value)> _laterValues = [];

    /// <summary>For each running save of Catga, how many written entries belong to the saves around it.</summary>
    private readonly Stack<int> _starts = [];

    internal override Action OnBegun(DbContext context)
    {
        ChangeTracker tracker = context.ChangeTracker;
        tracker.StateChanged += RecordWritten;
        context.SavedChanges += RecordEnd;
        context.SaveChangesFailed += RecordEnd;
        return () =>
        {
            tracker.StateChanged -= RecordWritten;
            context.SavedChanges -= RecordEnd;
            context.SaveChangesFailed -= RecordEnd;
        };
    }

    internal override void OnSaving(DbContext context)
    {
        Check(context);
        _starts.Push(_written.Count);
    }

    // This is later than the events of the context, so it also covers an override of SaveChangesAsync.
    internal override void OnSaved(DbContext context, bool hasSucceeded)
    {
        int first = _starts.Pop();
        if (!hasSucceeded)
            return;

        foreach (EntityEntry entry in CollectionsMarshal.AsSpan(_written)[first..])
            RecordLaterValues(entry);
        _written.RemoveRange(first, _written.Count - first);
    }

    private void RecordWritten(object? sender, EntityStateChangedEventArgs change)
    {
        if (work.Saver.IsRunning && change.NewState == EntityState.Unchanged)
            _written.Add(change.Entry);
    }

    // Entity Framework raises these events after it has called the interceptors. Only the outermost save counts.
    private void RecordEnd(object? sender, SaveChangesEventArgs end)
    {
        if (work.Saver.IsSaving((DbContext)sender!))
            return;

        if (end is SavedChangesEventArgs)
        {
            foreach (EntityEntry entry in _written.Where(each => ReferenceEquals(each.Context, sender)))
                RecordLaterValues(entry);
        }

        _written.RemoveAll(entry => ReferenceEquals(entry.Context, sender));
    }

    /// <summary>Refuses such values, or omits them if the application has said so.</summary>
    private void Check(DbContext context)
    {
        if (_laterValues.Count == 0)
            return;

        // A rollback replaces the entries, and the application may have assigned or saved a value since.
        TrackedEntries tracked = new(context);
        PropertyEntry[] pending =
        [
            .. from each in _laterValues
               where tracked.FindNewest(each.Entry)?.AsUpdateEntry() == each.Entry.AsUpdateEntry()
               let property = each.Entry.Property(each.Property)
               where IsChanged(each.Entry, each.Property)
                   && each.Property.GetValueComparer().Equals(each.Value, property.CurrentValue)
               select property,
        ];
        _laterValues.RemoveAll(each => ReferenceEquals(each.Entry.Context, context));
        if (!work.Shared.Options.SavesFollowUpChanges)
            Array.ForEach(pending, Omit);
        else if (pending.Length > 0)
            work.Shared.LostChanges.ReportRewrite(work.Command, [.. pending.Select(NameOf)]);
    }

    private void RecordLaterValues(EntityEntry entry)
    {
        foreach (IProperty property in entry.Metadata.GetFlattenedProperties())
        {
            if (!IsChanged(entry, property))
                continue;
            object? value = property.GetValueComparer().Snapshot(entry.Property(property).CurrentValue);
            _laterValues.Add((entry, property, value));
        }
    }

    // Change detection is avoided, because it would begin to track new entities.
    private static bool IsChanged(EntityEntry entry, IProperty property) =>
        entry.State is EntityState.Unchanged or EntityState.Modified && entry.AsUpdateEntry() is var values
        && (values.IsModified(property) || (values.CanHaveOriginalValue(property) && !property.GetValueComparer()
            .Equals(values.GetCurrentValue(property), values.GetOriginalValue(property))));

    private static string NameOf(PropertyEntry property) =>
        $"{property.EntityEntry.Metadata.ShortName()}.{property.Metadata.Name}";

    private static void Omit(PropertyEntry property)
    {
        if (property.EntityEntry.AsUpdateEntry().CanHaveOriginalValue(property.Metadata))
            property.OriginalValue = property.Metadata.GetValueComparer().Snapshot(property.CurrentValue);
        property.IsModified = false;
    }
}
