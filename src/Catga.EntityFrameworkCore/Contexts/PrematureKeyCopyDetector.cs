using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Catga.EntityFrameworkCore.Tables;
using Catga.ResultTypes;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Warns if a handler copied the key of a new entity before the save generated it.</summary>
/// <remarks>A value's origin cannot be traced, so an empty ID next to a generated key counts as its copy.</remarks>
internal sealed partial class PrematureKeyCopyDetector(LostChangesPolicy policy)
{
    private readonly Dictionary<Type, Type> _entityByKey = [];
    private readonly List<(Type Request, Type Key)> _empty = [];

    // The newest entity of each key type that has had a temporary key.
    private readonly ConcurrentDictionary<Type, EntityEntry> _newestEntries = [];

    internal bool HasKeys => _entityByKey.Count > 0;

    [GeneratedRegex(
        """
        ("id|Id|ID|_id)":(\{"[vV]alue":)?(0|"00000000-0000-0000-0000-000000000000")[,}]
        """,
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex EmptyId { get; }

    /// <summary>Records the generated keys during a save.</summary>
    internal void RecordKey(object? sender, EntityStateChangedEventArgs change)
    {
        if (change is { OldState: EntityState.Added, NewState: EntityState.Unchanged }
            && change.Entry.Metadata.FindPrimaryKey()?.Properties is [{ ValueGenerated: ValueGenerated.OnAdd } key])
        {
            _entityByKey.TryAdd(key.ClrType, change.Entry.Metadata.ClrType);
        }
    }

    internal void RecordAdded(object? sender, EntityTrackedEventArgs tracked)
    {
        if (tracked.Entry is { State: EntityState.Added } entry
            && entry.Metadata.FindPrimaryKey()?.Properties is [var key]
            && entry.AsUpdateEntry().HasTemporaryValue(key))
        {
            _newestEntries[key.ClrType] = entry;
        }
    }

    /// <summary>Warns if a message has an empty ID while an entity still waits for its key.</summary>
    /// <param name="request">The request whose handler has created the message.</param>
    /// <param name="place">Describes the message.</param>
    /// <param name="message">The message, or its JSON as a string or as bytes.</param>
    internal void CheckMessage(Type request, string place, object message)
    {
        foreach ((Type key, EntityEntry entry) in _newestEntries)
        {
            if (entry.State == EntityState.Added && message switch
            {
                string json => EmptyId.IsMatch(json),
                ReadOnlyMemory<byte> json => EmptyId.IsMatch(Encoding.UTF8.GetString(json.Span)),
                _ => FindEmptyIds(message).Contains(key),
            })
            {
                ContextLog.CopiesEmptyKey(policy.Warnings, request.Name, entry.Metadata.ClrType.Name, place);
            }
        }
    }

    /// <summary>Records the empty IDs in a response, as its receiver will see it.</summary>
    internal void RecordResponse<TResponse>(Type request, TResponse response)
    {
        object? value = response is not null && ResultType.For<TResponse>.Type is { } kind
            ? kind.FindError(response) ?? kind.ValueOf(response)
            : response;
        _empty.AddRange(FindEmptyIds(value).Select(key => (request, key)));
    }

    internal void Check(Type request, OutboxRow[] messages)
    {
        foreach ((Type answering, Type key) in _empty.Where(each => _entityByKey.ContainsKey(each.Key)))
            ContextLog.CopiesEmptyKey(policy.Warnings, answering.Name, _entityByKey[key].Name, "its response");
        if (HasKeys && Array.Find(messages, one => EmptyId.IsMatch(Encoding.UTF8.GetString(one.Payload))) is { } empty)
        {
            ContextLog.CopiesEmptyKey(
                policy.Warnings, request.Name, _entityByKey.Values.First().Name, $"the event {empty.Name}");
        }
    }

    private IEnumerable<Type> FindEmptyIds(object? value) => value is null or Unit
        ? []
        : policy.IdMembers.GetOrAdd(value.GetType(), static type => Array.FindAll(type.GetProperties(), IsId))
            .Select(id => id.GetValue(value)).Append(value).Where(IsEmpty).Select(id => id!.GetType());

    // A getter of the application can throw, or load something.
    private static bool IsId(PropertyInfo member) =>
        member.Name.EndsWith("Id", StringComparison.OrdinalIgnoreCase) && member.GetMethod is { IsStatic: false } getter
        && getter.IsDefined(typeof(CompilerGeneratedAttribute));

    // The Equals method of the application can throw for an uninitialized value, so compare the bits.
    private static bool IsEmpty(object? id) =>
        id is ValueType && RuntimeHelpers.Equals(id, RuntimeHelpers.GetUninitializedObject(id.GetType()));
}
