using System.Collections;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Finds the entities in a command. A save sets their keys and versions, and removes their events.</summary>
internal static class RequestEntityFinder
{
    // A command can refer to a service, and through it to the whole application, so limit the depth.
    private const int MaxDepth = 4;

    internal static IEnumerable<(object Entity, IEntityType Type)> Find(object request, IModel model)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        Queue<(object? Value, int Steps)> open = new([(request, 0)]);
        while (open.TryDequeue(out (object? Value, int Steps) next))
        {
            if (next is not ({ } value, <= MaxDepth) || !MayHoldEntity(value.GetType()) || !seen.Add(value))
                continue;

            IEntityType? type = model.FindRuntimeEntityType(value.GetType())
                ?? model.FindEntityTypes(value.GetType()).FirstOrDefault();
            if (type is not null)
                yield return (value, type);
            foreach (object? part in PartsOf(value, type))
                open.Enqueue((part, type is null ? next.Steps + 1 : 1));
        }
    }

    // Other sequences can be queries, or can be read only once, so do not enumerate them.
    private static IEnumerable<object?> PartsOf(object value, IEntityType? type) => value switch
    {
        IDictionary map when type is null => ItemsOf(map.Values),
        IList items when type is null => ItemsOf(items),
        IReadOnlyCollection<object?> items when FrameworkTypes.Contain(value.GetType()) => ItemsOf(items),
        _ => ObjectSnapshot.FieldsOf(type?.ClrType ?? value.GetType()).Select(field => field.GetValue(value)),
    };

    private static object?[] ItemsOf(IEnumerable collection) => ObjectSnapshot.ItemsOf(collection) ?? [];

    private static bool MayHoldEntity(Type type) => type.IsArray
        ? MayHoldEntity(type.GetElementType()!)
        : !type.IsEnum && (!FrameworkTypes.Contain(type)
            || type.Namespace is "Microsoft.AspNetCore.Identity" || type.GenericTypeArguments.Any(MayHoldEntity));
}
