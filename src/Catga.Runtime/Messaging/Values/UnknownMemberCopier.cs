using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Catga.Startup;

namespace Catga.Messaging.Values;

/// <summary>Copies the members that a type lacks from a stored value to the value that replaces it.</summary>
internal static class UnknownMemberCopier
{
    /// <summary>Copies the unknown members at every depth.</summary>
    /// <exception cref="InvalidOperationException">
    /// It is not certain which item of a list has such a member.
    /// </exception>
    internal static void Copy(JsonNode? stored, JsonNode? written, JsonShape? shape)
    {
        switch (stored, written, shape?.Kind)
        {
            case (JsonObject before, JsonObject after, JsonTypeInfoKind.Object):
                CopyMembers(before, after, shape!);
                break;
            case (JsonObject before, JsonObject after, JsonTypeInfoKind.Dictionary):
                foreach ((string key, JsonNode? value) in after)
                    Copy(before[key], value, shape!.FindEntry(key));
                break;
            case (JsonArray before, JsonArray after, JsonTypeInfoKind.Enumerable) when shape!.Items is { } items:
                CopyItems(before, after, items);
                break;
        }
    }

    private static void CopyMembers(JsonObject stored, JsonObject written, JsonShape declared)
    {
        JsonShape shape = ShapeOf(written, declared);

        // A value of another type replaces the stored one as a whole.
        if (shape != ShapeOf(stored, declared) || !stored.Any(member => shape.IndexOf(member.Key) >= 0))
            return;
        foreach ((string name, JsonNode? value) in stored)
        {
            if (shape.IndexOf(name) is >= 0 and var index)
                Copy(value, written[shape.Members[index].Name], shape.Members[index].Content);
            else if (!shape.HasExtensionData && !declared.IsMetadata(name))
                written[name] = value?.DeepClone();
        }
    }

    // Items have no identity, so only an unchanged item is recognized.
    private static void CopyItems(JsonArray stored, JsonArray written, JsonShape shape)
    {
        Dictionary<string, Queue<JsonNode?>> unmatched = stored
            .GroupBy(item => Describe(item, shape, withUnknown: false))
            .ToDictionary(equal => equal.Key, equal => new Queue<JsonNode?>(equal), StringComparer.Ordinal);
        bool hasNewItem = false;
        foreach (JsonNode? item in written)
        {
            if (unmatched.TryGetValue(Describe(item, shape, withUnknown: false), out Queue<JsonNode?>? equal)
                && equal.TryDequeue(out JsonNode? before))
            {
                Copy(before, item, shape);
            }
            else
            {
                hasNewItem = true;
            }
        }

        if (hasNewItem
            && unmatched.Any(left => left.Value.Any(item => Describe(item, shape, withUnknown: true) != left.Key)))
        {
            string type = TypeNames.Of(shape.Contract.Type);
            throw new InvalidOperationException(
                $"The write changes an item of a list, and would drop a stored member that {type} lacks. If a later "
                + "release has added the member, try again after the update. If it was removed on purpose, declare "
                + $"that with AddConversion<{type}>().");
        }
    }

    /// <summary>
    /// Returns text that is equal for equal values. Zeros are left out, as one release may omit them.
    /// </summary>
    private static string Describe(JsonNode? node, JsonShape? shape, bool withUnknown) => node switch
    {
        JsonObject members when shape?.Contract.Kind == JsonTypeInfoKind.Object && ShapeOf(members, shape) is var own =>
            "{" + string.Join(',',
                from member in members
                let known = own.IndexOf(member.Key) is >= 0 and var index ? own.Members[index] : null
                where known?.IsComputed != true && (known is not null || withUnknown || shape.IsMetadata(member.Key))
                let text = Describe(member.Value, known?.Content, withUnknown)
                where text is not ("null" or "false" or "0")
                orderby member.Key
                select $"{member.Key}:{text}") + "}",
        JsonObject entries => "{" + string.Join(',', entries.Select(
            entry => $"{entry.Key}:{Describe(entry.Value, shape?.FindEntry(entry.Key), withUnknown)}")) + "}",
        JsonArray items =>
            "[" + string.Join(',', items.Select(item => Describe(item, shape?.Items, withUnknown))) + "]",
        _ => node?.ToJsonString() ?? "null",
    };

    private static JsonShape ShapeOf(JsonObject value, JsonShape declared) =>
        declared.Discriminator is { } name && value[name]?.ToString() is { } discriminator
            ? declared.FindDerived(discriminator) ?? declared
            : declared;
}
