using System.Runtime.InteropServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Prevents Catga from storing the values that a save sets after its write, such as decrypted text.</summary>
internal sealed class RewriteDetector(LostChangesPolicy policy, Type request)
{
    private readonly List<EntityEntry> _written = [];
    private readonly List<(EntityEntry Entry, IProperty Property, object? Value)> _laterValues = [];

    /// <summary>How many entries the running saves have written.</summary>
    internal int WrittenCount => _written.Count;

    internal void RecordWritten(EntityEntry entry) => _written.Add(entry);

    internal void ForgetWritten(DbContext context) =>
        _written.RemoveAll(entry => ReferenceEquals(entry.Context, context));

    /// <summary>Called when a save has ended. The entries before the first belong to a save that encloses it.</summary>
    internal void RecordEnd(int first)
    {
        foreach (EntityEntry entry in CollectionsMarshal.AsSpan(_written)[first..])
            RecordLaterValues(entry);
        _written.RemoveRange(first, _written.Count - first);
    }

    /// <summary>Called when the outermost save of a context has ended. That of another one can still run.</summary>
    internal void RecordEnd(DbContext context)
    {
        foreach (EntityEntry entry in _written.Where(each => ReferenceEquals(each.Context, context)))
            RecordLaterValues(entry);
        ForgetWritten(context);
    }

    /// <summary>Called before Catga saves. Refuses such values, or omits them if the application has said so.</summary>
    internal void Check(DbContext context)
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
        if (!policy.Options.SavesFollowUpChanges)
            Array.ForEach(pending, Omit);
        else if (pending.Length > 0)
            policy.ReportRewrite(request, [.. pending.Select(NameOf)]);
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
