using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Cluster.Forwarding.Values;

/// <summary>Compares JSON with the type that it was deserialized into. Allocates nothing if they match.</summary>
internal static class JsonMemberMismatchFinder
{
    private const int MaxDifferences = 10;
    private const int MaxMembersOnStack = 128;

    /// <summary>Returns a sentence for each member that only one side has; null if there is none.</summary>
    /// <param name="json">JSON that the serializer has accepted.</param>
    /// <param name="expected">The type.</param>
    public static List<string>? Run(ReadOnlySpan<byte> json, ExpectedJsonShape expected)
    {
        Utf8JsonReader reader = new(json, EnvelopeReader.AnyPayload);
        reader.Read();
        return Compare(ref reader, expected) is not { } found ? null :
        [
            .. found.Select(each => each.IsMissing
                ? $"The sender does not have the member ${each.Path}, so the receiver reads its default value."
                : $"The receiver does not have the member ${each.Path}, so its value is lost."),
        ];
    }

    // The reader starts on the first token of a value, and ends on its last one.
    private static List<Difference>? Compare(ref Utf8JsonReader reader, ExpectedJsonShape? expected)
    {
        switch (reader.TokenType, expected?.Kind)
        {
            case (JsonTokenType.StartObject, JsonTypeInfoKind.Object):
                return CompareObject(ref reader, expected!);
            case (JsonTokenType.StartObject, JsonTypeInfoKind.Dictionary) when expected!.Items is not null:
            case (JsonTokenType.StartArray, JsonTypeInfoKind.Enumerable) when expected!.Items is not null:
                return CompareItems(ref reader, expected.Items!);
            default:
                reader.Skip();
                return null;
        }
    }

    // Dictionary keys are application data, so they are kept out of the log.
    private static List<Difference>? CompareItems(ref Utf8JsonReader reader, ExpectedJsonShape items)
    {
        List<Difference>? found = null;
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            if (reader.TokenType != JsonTokenType.PropertyName && Compare(ref reader, items) is { } inner)
                Add(ref found, "[*]", inner);
        }

        return found;
    }

    private static List<Difference>? CompareObject(ref Utf8JsonReader reader, ExpectedJsonShape declared)
    {
        string? discriminator = declared.Discriminator;
        ExpectedJsonShape expected = discriminator is null ? declared : FindDerived(reader, declared) ?? declared;
        List<Difference>? found = null;
        Span<bool> seen = expected.Count <= MaxMembersOnStack
            ? stackalloc bool[expected.Count]
            : new bool[expected.Count];
        bool isReference = false;
        for (int member = -1; reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
        {
            member = expected.FindMember(ref reader, member + 1);
            string? unknown = member < 0 ? reader.GetString() : null;
            reader.Read();
            isReference |= unknown == "$ref";
            if (unknown is null)
            {
                seen[member] = true;
                if (Compare(ref reader, expected.ContentOf(member)) is { } inner)
                    Add(ref found, $".{expected.NameOf(member)}", inner);
                continue;
            }

            // Zero and false also count as lost values: the older release may behave differently without them.
            bool isMetadata = unknown.StartsWith('$') || unknown == discriminator;
            if (!isMetadata && !expected.TakesAnyMember && reader.TokenType != JsonTokenType.Null)
                Add(ref found, $".{unknown}", [new("", IsMissing: false)]);
            reader.Skip();
        }

        for (int member = 0; member < seen.Length && !isReference; member++)
        {
            if (!seen[member] && expected.IsNeeded(member))
                Add(ref found, $".{expected.NameOf(member)}", [new("", IsMissing: true)]);
        }

        return found;
    }

    // The reader is a copy, so the caller reads the object from its beginning again.
    private static ExpectedJsonShape? FindDerived(Utf8JsonReader reader, ExpectedJsonShape declared)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals(declared.Discriminator) && reader.Read())
            {
                return declared.FindDerived(reader.TokenType == JsonTokenType.String
                    ? reader.GetString()!
                    : Encoding.UTF8.GetString(reader.ValueSpan));
            }

            reader.Skip();
        }

        return null;
    }

    private static void Add(ref List<Difference>? found, string owner, List<Difference> inner)
    {
        found ??= [];
        foreach (Difference each in inner)
        {
            Difference whole = each with { Path = owner + each.Path };
            if (found.Count < MaxDifferences && !found.Contains(whole))
                found.Add(whole);
        }
    }

    private sealed record Difference(string Path, bool IsMissing);
}
