using System.Collections;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.EntityFrameworkCore.Tables;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Finds the entities that a message contains.</summary>
internal sealed class MessageEntities(ApplicationDatabase database, IOptions<MessageSerializerOptions> options)
{
    // A generic type can contain itself with ever longer type arguments, so limit the search.
    private const int MaxTypes = 1000;

    private readonly ConcurrentDictionary<Type, Type?> _entityTypes = new();
    private readonly ConditionalWeakTable<IModel, MessageEntities> _ofModels = [];

    private IModel Model
    {
        init;
        get
        {
            if (field is null)
            {
                using AsyncServiceScope scope = database.Open(out DbContext context);
                field = context.Model;
            }

            return field;
        }
    }

    /// <summary>Returns the type of an entity in a message that a context tracks; null if there is none.</summary>
    internal Type? FindTracked(object message, DbContext context)
    {
        object[] found =
            _ofModels.GetValue(context.Model, model => new(database, options) { Model = model }).FindIn(message);
        return found.Length == 0
            ? null
            : new TrackedEntries(context).Entities.Intersect(found, ReferenceEqualityComparer.Instance)
                .FirstOrDefault()?.GetType();
    }

    /// <summary>Returns the first type of entity that a type of message can contain; null if there is none.</summary>
    internal Type? FindType(Type message) =>
        _entityTypes.GetOrAdd(message, static (type, self) => self.TrySearch(type), this);

    /// <summary>Lists the entities in a message, without those that they refer to.</summary>
    internal object[] FindIn(object message)
    {
        if (FindType(message.GetType()) is null)
            return [];

        HashSet<object> seen = new([message], ReferenceEqualityComparer.Instance);
        Queue<object> open = new(seen);
        List<object> found = [];
        while (open.TryDequeue(out object? value))
        {
            if (IsEntity(value.GetType()))
                found.Add(value);
            else
                PartsOf(value).OfType<object>().Where(seen.Add).ToList().ForEach(open.Enqueue);
        }

        return [.. found];
    }

    /// <summary>Copies a message as forwarding does. If that fails, forwarding reports the cause.</summary>
    internal T Copy<T>(T message)
    {
        try
        {
            JsonTypeInfo<T> contract = options.Value.Json.GetTypeInfo<T>();
            T copy = JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(message, contract), contract)!;
            return (copy as IIdentified)?.MessageId == (message as IIdentified)?.MessageId ? copy : message;
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException or InvalidOperationException)
        {
            return message;
        }
    }

    // Owned and keyless types have no identity, so a copy is as good as the original.
    private bool IsEntity(Type type) =>
        Model.FindRuntimeEntityType(type) is { } entity && !entity.IsOwned() && entity.FindPrimaryKey() is not null;

    private Type? TrySearch(Type message)
    {
        try
        {
            return Search(message);
        }
        catch (SystemException)
        {
            // The program lacks an assembly that a member of the message needs.
            return null;
        }
    }

    private Type? Search(Type message)
    {
        HashSet<Type> seen = [message];
        Queue<Type> open = new(seen);
        while (seen.Count < MaxTypes && open.TryDequeue(out Type? type))
        {
            if (IsEntity(type))
                return type;

            foreach (Type part in PartsOf(type).Where(seen.Add))
                open.Enqueue(part);
        }

        return null;
    }

    private IEnumerable<object?> PartsOf(object value) =>
        value is IEnumerable items
            ? items.Cast<object?>()
            : UnserializedMemberDetector.PropertiesOf(value.GetType())
                .Where(property => FindType(property.PropertyType) is not null)
                .Select(property => property.GetValue(value));

    private static IEnumerable<Type> PartsOf(Type type) =>
        type.IsArray ? [type.GetElementType()!]
        : FrameworkTypes.IsOfDotNet(type) ? type.GenericTypeArguments
        : UnserializedMemberDetector.PropertiesOf(type).Select(property => property.PropertyType);
}
