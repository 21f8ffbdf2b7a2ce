using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Catga.Startup;

namespace Catga.Messaging.Values;

/// <summary>Applies the rule that a value is read whole or not at all to JSON that differs from its type.</summary>
/// <param name="role">The purpose of the value.</param>
/// <param name="notes">The entries of the writer's notes; null if there are none.</param>
/// <param name="conversions">The conversions that the application has added.</param>
internal sealed class ValueFitter(
    ValueRole role, string? notes, IReadOnlyDictionary<Type, Action<JsonObject>> conversions)
{
    private const int MaxNamedMembers = 5;

    private readonly Dictionary<string, string> _notes = ValueNotes.Parse(notes);

    /// <summary>Whether the result keeps the members that the type lacks.</summary>
    internal bool KeepsUnknown { get; init; }

    /// <summary>Whether text can be an identifier. Other keys in the place of a member may be a user's data.</summary>
    internal static bool IsName(string text) =>
        text is [var first, ..] && (char.IsLetter(first) || first == '_')
        && text.All(letter => char.IsLetterOrDigit(letter) || letter is '_' or '-' or ',' or ' ');

    /// <summary>Returns JSON that the serializer reads without losing or inventing a value.</summary>
    /// <exception cref="UnreadableValueException">There is no such JSON.</exception>
    internal JsonNode? Fit(JsonNode? written, JsonShape shape)
    {
        foreach ((string key, string name) in _notes.Where(note => !note.Key.EndsWith('/')))
            written = NameEnums(written, key.Split('/'), name);
        return Fit(written, shape, new("", Owner: null));
    }

    // This needs no type, so that a conversion also sees the names in members that its type no longer has.
    private static JsonNode? NameEnums(JsonNode? node, ReadOnlySpan<string> path, string name)
    {
        switch (node, path.Length)
        {
            case (JsonArray items, _):
                for (int index = 0; index < items.Count; index++)
                {
                    if (NameEnums(items[index], path, name) is JsonValue { Parent: null } named)
                        items[index] = named;
                }

                break;
            case (JsonValue number, 1) when number.ToJsonString() == path[0]:
                return JsonValue.Create(name);
            case (JsonObject members, > 1) when path[0].StartsWith('@'):
                return members.Count > 0 && ValueNotes.SegmentOfType($"{members.GetAt(0).Value}") == $"{path[0]}/"
                    ? NameEnums(node, path[1..], name)
                    : node;
            case (JsonObject members, > 1):
                foreach (string key in path[0] == "*"
                    ? members.Select(each => each.Key).ToArray()
                    : [Uri.UnescapeDataString(path[0])])
                {
                    if (NameEnums(members[key], path[1..], name) is JsonValue { Parent: null } named)
                        members[key] = named;
                }

                break;
        }

        return node;
    }

    private JsonNode? Fit(JsonNode? node, JsonShape? shape, Place place) => (node, shape?.Kind) switch
    {
        (JsonObject members, JsonTypeInfoKind.Object) => FitObject(members, shape!, place),
        (JsonObject cases, JsonTypeInfoKind.Dictionary) when shape!.Union is not null => FitUnion(cases, shape, place),
        (JsonObject entries, JsonTypeInfoKind.Dictionary) => new JsonObject(entries.Select(entry =>
            KeyValuePair.Create(entry.Key, Fit(entry.Value, shape!.Items, place.Append(ValueNotes.AnyKey))))),
        (JsonArray items, JsonTypeInfoKind.Enumerable) =>
            new JsonArray([.. items.Select(item => Fit(item, shape!.Items, place))]),
        (JsonValue value, JsonTypeInfoKind.None) =>
            shape!.Contract.Type.IsEnum ? FitEnum(value, shape.Contract.Type, place)
            : shape.Contract.Type == typeof(DateTime) ? FitTime(value, place)
            : FitNumber(value, shape.Contract.Type, place),
        _ => node?.DeepClone(),
    };

    private JsonObject FitUnion(JsonObject written, JsonShape shape, Place place)
    {
        bool HasCase(JsonObject union) =>
            union.Any(each => each.Key is UnionConverter.Empty || shape.Union!.Find(each.Key) is not null);
        Type type = shape.Contract.Type;
        if (!HasCase(written) && conversions.TryGetValue(type, out Action<JsonObject>? convert))
            written = Convert(written, convert, type);

        // The name is not shown, because the value may have been a dictionary, whose keys are content.
        if (!HasCase(written))
            throw new UnreadableValueException(type, "The value names none of the union's cases.");

        return new(written.Select(entry => KeyValuePair.Create(
            entry.Key, Fit(entry.Value, shape.FindEntry(entry.Key), place.Append(ValueNotes.Segment(entry.Key))))));
    }

    private JsonObject FitObject(JsonObject written, JsonShape declared, Place place)
    {
        JsonShape shape = declared;
        if (declared.Discriminator is { } name && written[name]?.ToString() is { } discriminator)
        {
            shape = declared.FindDerived(discriminator) ?? declared;
            place = place.Append(ValueNotes.SegmentOfType(discriminator));
        }

        if (written.ContainsKey("$ref"))
            return (JsonObject)written.DeepClone();
        if (conversions.GetValueOrDefault(shape.Contract.Type) is not { } convert)
            return FitMembers(written, shape, declared, place, role);
        try
        {
            JsonObject fitted = FitMembers(written, shape, declared, place, ValueRole.Message);
            _ = fitted.Deserialize(declared.Contract);
            return fitted;
        }
        catch (JsonException)
        {
            // The conversion can name another derived type.
            JsonObject converted = Convert(written, convert, shape.Contract.Type);
            if (declared.Discriminator is { } member && converted[member]?.ToString() is { } derived)
                shape = declared.FindDerived(derived) ?? declared;
            return FitMembers(converted, shape, declared, place, role);
        }
    }

    private static JsonObject Convert(JsonObject written, Action<JsonObject> convert, Type type)
    {
        try
        {
            var copy = (JsonObject)written.DeepClone();
            convert(copy);

            // The application can have assigned values of any type, and only their text is certain to be comparable.
            return (JsonObject)JsonNode.Parse(copy.ToJsonString())!;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            throw new UnreadableValueException(type, $"Its conversion has thrown {failure.GetType().Name}.", failure);
        }
    }

    private JsonObject FitMembers(JsonObject written, JsonShape shape, JsonShape declared, Place place, ValueRole rule)
    {
        JsonObject fitted = [];
        List<string> lost = [];
        List<JsonMember> absent = [.. shape.Members];
        List<string> atDefault = [];
        foreach ((string name, JsonNode? value) in written)
        {
            Place inner = new(place.Path + ValueNotes.Segment(name), shape.Contract.Type);
            if (shape.IndexOf(name) is >= 0 and var index)
            {
                fitted[name] = Fit(value, shape.Members[index].Content, inner);
                absent.Remove(shape.Members[index]);
                continue;
            }

            bool hasPlace = shape.HasExtensionData || declared.IsMetadata(name);
            if (hasPlace || KeepsUnknown)
                fitted[name] = value?.DeepClone();
            if (!hasPlace && _notes.GetValueOrDefault(inner.Path) is not "")
                (IsAtDefault(value, inner.Path) ? atDefault : lost).Add(name);
        }

        // A member that the value lacks may be a skipped one under a new name, whose default must then be the same.
        lost.AddRange(atDefault.Where(
            name => absent.Exists(member => member.IsAlwaysWritten && !IsDefaultOf(member, written[name]))));

        bool refusesLost = rule == ValueRole.Message
            || (rule == ValueRole.Response && absent.Exists(member => member.IsAlwaysWritten));
        string[] missing = [.. absent.Where(member => member.IsMandatory(rule)).Select(member => member.Name)];
        if (missing.Length > 0 || (lost.Count > 0 && refusesLost))
        {
            // An object without any known member may have been a dictionary, whose keys are content.
            bool showsNames = (place.Path is "" || absent.Count < shape.Members.Length) && lost.TrueForAll(IsName);
            throw new UnreadableValueException(shape.Contract.Type, Describe(lost, showsNames, missing));
        }

        foreach (JsonMember member in absent.Where(member => member.Substitute is not null))
            fitted[member.Name] = JsonNode.Parse(member.Substitute);
        return fitted;
    }

    private static bool IsDefaultOf(JsonMember member, JsonNode? value) => member.Default is { } declared
        ? JsonNode.DeepEquals(JsonNode.Parse(declared), value)
        : JsonMember.IsZero(Encoding.UTF8.GetBytes(value?.ToJsonString() ?? "null"));

    private bool IsAtDefault(JsonNode? value, string path)
    {
        // The text of an enum has become its name, but the note of its default value has the number.
        string json =
            _notes.FirstOrDefault(note => note.Key.Length > path.Length && note.Key.LastIndexOf('/') == path.Length - 1
            && note.Key.StartsWith(path, StringComparison.Ordinal) && value is JsonValue
            && note.Value == value.ToString())
            .Key?[path.Length..] ?? value?.ToJsonString() ?? "null";
        return _notes.TryGetValue(path, out string? declared)
            ? JsonNode.DeepEquals(JsonNode.Parse(declared), JsonNode.Parse(json))
            : JsonMember.IsZero(Encoding.UTF8.GetBytes(json));
    }

    private static string Describe(List<string> lost, bool showsNames, string[] missing)
    {
        string?[] sentences =
        [
            lost.Count == 0 ? null : showsNames
                ? $"The type lacks {List(lost)}."
                : "The type lacks some of its members.",
            missing.Length == 0 ? null : $"The value lacks {List(missing)}, for which the type has no default.",
        ];
        return string.Join(' ', sentences.OfType<string>());

        static string List(IEnumerable<string> names) =>
            string.Join(", ", names.Take(MaxNamedMembers).Select(name => $"'{name}'"));
    }

    private JsonNode FitEnum(JsonValue written, Type type, Place place)
    {
        string text = written.ToString();
        if (place.Owner is null)
            return written.DeepClone();
        if (Enum.TryParse(type, text, out object? value))
            return JsonNode.Parse(Enum.Format(type, value, "D"))!;

        // If the member was a string before, its text is content.
        string shown = _notes.ContainsValue(text) ? $" {text}" : "";
        throw new UnreadableValueException(
            place.Owner, $"'{place.Member}' has a value{shown} that {TypeNames.Of(type)} does not define.");
    }

    private JsonNode FitNumber(JsonValue written, Type type, Place place) =>
        role == ValueRole.Message && place.Owner is not null
        && FloatingPoint.Rounds(type, Encoding.UTF8.GetBytes(written.ToJsonString()))
            ? throw new UnreadableValueException(
                place.Owner, $"'{place.Member}' has more digits than a {TypeNames.Of(type)} can hold.")
            : written.DeepClone();

    private JsonNode FitTime(JsonValue written, Place place) =>
        role == ValueRole.Message && place.Owner is not null && written.TryGetValue(out DateTime read)
        && written.TryGetValue(out DateTimeOffset time) && JsonScan.IsOfOtherZone(read, time)
            ? throw new UnreadableValueException(place.Owner, string.Create(
                CultureInfo.InvariantCulture,
                $"'{place.Member}' is a local date of another time zone ({time:zzz}), so its date or time would "
                + $"change. Use DateOnly, DateTimeOffset or UTC, or the same time zone on all replicas."))
            : written.DeepClone();

    /// <summary>The position of a value, and the type that has it as a member; null outside any object.</summary>
    private sealed record Place(string Path, Type? Owner)
    {
        internal string Member => Uri.UnescapeDataString(Path.Split('/').Last(segment => segment is not ("" or "*")));

        internal Place Append(string segment) => this with { Path = Path + segment };
    }
}
