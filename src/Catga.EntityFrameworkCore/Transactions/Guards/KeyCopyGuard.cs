using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Catga.EntityFrameworkCore.Contexts;
using Catga.ResultTypes;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>No response or message carries the key of a new entity from before the save has generated it.</summary>
/// <remarks>
/// An empty ID is refused if the handler's code copies the key to it, or if it is named after the entity, such as
/// <c>OrderId</c>. Any other empty ID next to a generated key only causes a warning.
/// </remarks>
internal sealed partial class KeyCopyGuard(UnitOfWork work) : TransactionGuard
{
    private readonly Dictionary<Type, Type> _entityByKey = [];
    private readonly HashSet<IEntityType> _savedEntities = [];
    private readonly List<(Type Request, string Response, string Name, Type Key)> _empty = [];

    // The newest entity of each type that has had a temporary key.
    private readonly ConcurrentDictionary<Type, EntityEntry> _newestEntries = [];

    private LostChangesPolicy Policy => work.Shared.LostChanges;

    [GeneratedRegex(
        """
        "(?<name>id|\w*?(Id|ID|_id))":(\{"[vV]alue":)?(0|"00000000-0000-0000-0000-000000000000")[,}]
        """,
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex EmptyId { get; }

    /// <summary>Records the keys that the running save generates, because its domain events came earlier.</summary>
    internal void WatchSave(DbContext context)
    {
        context.ChangeTracker.StateChanged -= RecordKeyAfterEvents;
        context.ChangeTracker.StateChanged += RecordKeyAfterEvents;
    }

    /// <summary>Checks whether a message has an empty ID while an entity still waits for its key.</summary>
    /// <param name="place">Describes the message, and ends with its name.</param>
    /// <param name="message">The message, or its JSON as a string or as bytes.</param>
    internal void CheckMessage(string place, object message)
    {
        Type request = work.Request;
        foreach ((Type entity, EntityEntry entry) in _newestEntries)
        {
            if (entry.State != EntityState.Added)
                continue;

            Type key = entry.Metadata.FindPrimaryKey()!.Properties[0].ClrType;
            string[] names = message switch
            {
                string json => FindEmptyIds(json),
                ReadOnlyMemory<byte> json => FindEmptyIds(Encoding.UTF8.GetString(json.Span)),
                _ => [.. FindEmptyMembers(message).Where(id => id.Key == key).Select(id => id.Name)],
            };
            if (Array.Exists(names, name => IsCopy(request, entry.Metadata, place.Split(' ', '.', '+')[^1], name)))
                throw DescribeEmptyKey(request, entity, place);
            if (names.Length > 0)
                ContextLog.CopiesEmptyKey(Policy.Warnings, request.Name, entity.Name, place);
        }
    }

    /// <summary>Records the empty IDs in the response of a nested command, as its sender will see it.</summary>
    internal void RecordResponse<TResponse>(Type request, TResponse response) =>
        RecordResponse(request, response, ResultType.For<TResponse>.Type);

    internal override Action OnBegun(DbContext context)
    {
        ChangeTracker tracker = context.ChangeTracker;
        tracker.Tracked += RecordAdded;
        context.SavedChanges += EndWatch;
        context.SaveChangesFailed += EndWatch;
        return () =>
        {
            tracker.Tracked -= RecordAdded;
            context.SavedChanges -= EndWatch;
            context.SaveChangesFailed -= EndWatch;
        };

        void EndWatch(object? sender, SaveChangesEventArgs end) => tracker.StateChanged -= RecordKeyAfterEvents;
    }

    internal override void OnSaving(DbContext context) => context.ChangeTracker.StateChanged += RecordKey;

    internal override void OnSaved(DbContext context, bool hasSucceeded) =>
        context.ChangeTracker.StateChanged -= RecordKey;

    internal override void OnCommitting(CommitContent content)
    {
        if (_entityByKey.Count == 0)
            return;

        RecordResponse(work.Command, content.Response, content.ResponseKind);
        foreach ((Type answering, string response, string name, Type key) in
            _empty.Where(each => _entityByKey.ContainsKey(each.Key)))
        {
            if (_savedEntities.FirstOrDefault(entity => IsCopy(answering, entity, response, name)) is { } copied)
                throw DescribeEmptyKey(answering, copied.ClrType, "its response");
            ContextLog.CopiesEmptyKey(Policy.Warnings, answering.Name, _entityByKey[key].Name, "its response");
        }

        if (Array.Find(content.Messages, one => EmptyId.IsMatch(Encoding.UTF8.GetString(one.Payload))) is { } empty)
        {
            ContextLog.CopiesEmptyKey(
                Policy.Warnings, work.Command.Name, _entityByKey.Values.First().Name, $"the event {empty.Name}");
        }
    }

    private void RecordKeyAfterEvents(object? sender, EntityStateChangedEventArgs change) => RecordKey(sender, change);

    private void RecordKey(object? sender, EntityStateChangedEventArgs change)
    {
        if (change is { OldState: EntityState.Added, NewState: EntityState.Unchanged }
            && change.Entry.Metadata.FindPrimaryKey()?.Properties is [{ ValueGenerated: ValueGenerated.OnAdd } key])
        {
            _entityByKey.TryAdd(key.ClrType, change.Entry.Metadata.ClrType);
            _savedEntities.Add(change.Entry.Metadata);
        }
    }

    private void RecordAdded(object? sender, EntityTrackedEventArgs tracked)
    {
        if (tracked.Entry is { State: EntityState.Added } entry
            && entry.Metadata.FindPrimaryKey()?.Properties is [var key]
            && entry.AsUpdateEntry().HasTemporaryValue(key))
        {
            _newestEntries[entry.Metadata.ClrType] = entry;
        }
    }

    private void RecordResponse(Type request, object? response, ResultType? kind)
    {
        object? value = response is null || kind is null
            ? response
            : kind.FindError(response) ?? kind.ValueOf(response);
        _empty.AddRange(FindEmptyMembers(value).Select(id => (request, value!.GetType().Name, id.Name, id.Key)));
    }

    private static InvalidOperationException DescribeEmptyKey(Type request, Type entity, string place) =>
        new(WarningFilter.Format(
            WarningCode.EmptyGeneratedKey,
            $"The handler of {request.Name} has added a {entity.Name} whose key is generated on save, but {place} has "
            + "copied that key while it was empty. Call SaveChangesAsync before you read the key or add a domain "
            + "event, or assign the key yourself."));

    private static string[] FindEmptyIds(string json) =>
        [.. EmptyId.Matches(json).Select(id => id.Groups["name"].Value)];

    private bool IsCopy(Type request, IEntityType entity, string message, string member) =>
        member.Replace("_", "", StringComparison.Ordinal) is var name
        && ((name.Equals($"{entity.ClrType.Name}Id", StringComparison.OrdinalIgnoreCase) && !HasMember(request, name))
            || Policy.KeyCopies.Contain(request, entity, message, name));

    // A form for new and existing rows has an empty ID, which the handler can pass on.
    private static bool HasMember(Type request, string name) => ContainedTypes.Of([request])
        .SelectMany(type => type.GetProperties())
        .Any(each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private IEnumerable<(string Name, Type Key)> FindEmptyMembers(object? value) => value is null or Unit
        ? []
        : Policy.IdMembers.GetOrAdd(value.GetType(), static type => Array.FindAll(type.GetProperties(), IsId))
            .Select(id => (id.Name, Value: id.GetValue(value))).Append((Name: "", Value: value))
            .Where(id => IsEmpty(id.Value)).Select(id => (id.Name, id.Value!.GetType()));

    // A getter of the application can throw, or load something.
    private static bool IsId(PropertyInfo member) =>
        member.Name.EndsWith("Id", StringComparison.OrdinalIgnoreCase) && member.GetMethod is { IsStatic: false } getter
        && getter.IsDefined(typeof(CompilerGeneratedAttribute));

    // The Equals method of the application can throw for an uninitialized value, so compare the bits.
    private static bool IsEmpty(object? id) =>
        id is ValueType && RuntimeHelpers.Equals(id, RuntimeHelpers.GetUninitializedObject(id.GetType()));
}
