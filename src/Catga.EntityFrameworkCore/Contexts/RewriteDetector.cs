using System.Runtime.InteropServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Prevents Catga from storing the values that a save sets after its write, such as decrypted text.</summary>
internal sealed class RewriteDetector(LostChangesPolicy policy, Type request)
{
    // Each event costs two passes over the written entities.
    private const int MaxEvents = 100;

    private readonly List<EntityEntry> _written = [];
    private readonly List<LaterValue> _laterValues = [];
    private LaterValues? _setByHandlers;
    private int _eventCount;
    private int _saveCount;

    /// <summary>How many entries the running saves have written.</summary>
    internal int WrittenCount => _written.Count;

    internal void RecordStart() => _saveCount++;

    internal void RecordWritten(EntityEntry entry)
    {
        lock (_written)
            _written.Add(entry);
    }

    /// <summary>Forgets the entries of a save. Those before the first belong to a save that encloses it.</summary>
    internal void ForgetWritten(int first)
    {
        lock (_written)
        {
            _written.RemoveRange(first, _written.Count - first);
            if (first == 0)
                (_setByHandlers, _eventCount) = (null, 0);
        }
    }

    /// <summary>Called before the handlers of an event. The values that they set are meant to be stored.</summary>
    /// <returns>The action to call after the handlers, or null if no save is being monitored.</returns>
    internal Action? BeginHandling() =>
        _written.Count > 0 && policy.Options.SavesFollowUpChanges && Interlocked.Increment(ref _eventCount) <= MaxEvents
            ? CompareWith(FindChanged(first: 0), _saveCount)
            : null;

    /// <summary>Called when a save has ended.</summary>
    internal void RecordEnd(int first)
    {
        lock (_written)
        {
            if (FindChanged(first) is { } changed)
                _laterValues.AddRange(changed.Values.Where(each => !each.IsIn(_setByHandlers)));
            ForgetWritten(first);
        }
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

    private Action CompareWith(LaterValues? before, int saveCount) => () =>
    {
        // If a handler has saved, the interceptors have run again, and the values can be theirs.
        if (saveCount != _saveCount)
            return;

        lock (_written)
        {
            foreach (LaterValue value in FindChanged(first: 0)?.Values.Where(each => !each.IsIn(before)) ?? [])
                (_setByHandlers ??= [])[value.Key] = value;
        }
    };

    private LaterValues? FindChanged(int first)
    {
        LaterValues? changed = null;
        lock (_written)
        {
            foreach (EntityEntry entry in CollectionsMarshal.AsSpan(_written)[first..])
            {
                foreach (IProperty property in entry.Metadata.GetFlattenedProperties())
                {
                    if (!IsChanged(entry, property))
                        continue;
                    object? value = property.GetValueComparer().Snapshot(entry.Property(property).CurrentValue);
                    (changed ??= [])[(entry.AsUpdateEntry(), property)] = new(entry, property, value);
                }
            }
        }

        return changed;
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

    private sealed record LaterValue(EntityEntry Entry, IProperty Property, object? Value)
    {
        internal (IUpdateEntry, IProperty) Key => (Entry.AsUpdateEntry(), Property);

        internal bool IsIn(LaterValues? values) =>
            values?.GetValueOrDefault(Key) is { } other && Property.GetValueComparer().Equals(other.Value, Value);
    }

    private sealed class LaterValues : Dictionary<(IUpdateEntry, IProperty), LaterValue>;
}
