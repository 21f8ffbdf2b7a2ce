using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Jobs.Planning;

/// <summary>Detects that a member of a command was renamed while the command waited.</summary>
/// <remarks>A member that is only new, or only gone, loses no value that the handler wants.</remarks>
internal static class RenamedMemberDetector
{
    /// <summary>Compares the stored JSON with the JSON of the deserialized command.</summary>
    /// <returns>A sentence that lists the old and the new members; null if nothing looks renamed.</returns>
    internal static string? Find(JsonElement stored, JsonElement read, string path = "")
    {
        if (stored.ValueKind == JsonValueKind.Array && read.ValueKind == JsonValueKind.Array)
        {
            return stored.EnumerateArray().Zip(read.EnumerateArray(), (one, other) => Find(one, other, path))
                .FirstOrDefault(found => found is not null);
        }

        if (stored.ValueKind != JsonValueKind.Object || read.ValueKind != JsonValueKind.Object)
            return null;

        (Dictionary<string, JsonElement> before, Dictionary<string, JsonElement> now) =
            (MembersOf(stored), MembersOf(read));
        string[] lost = [.. before.Keys.Where(name => !now.ContainsKey(name)).Select(name => $"'{path}{name}'")];
        string[] empty = [.. now.Keys.Where(name => !before.ContainsKey(name)).Select(name => $"'{path}{name}'")];
        return lost.Length > 0 && empty.Length > 0
            ? $"The command was stored with {string.Join(", ", lost)}, which its type does not have, and without "
                + $"{string.Join(", ", empty)}. If a member was renamed, give it its old name with [JsonPropertyName]. "
                + "If not, set Catga:Jobs:RefusesRenamedMembers to false."
            : before.Where(member => now.ContainsKey(member.Key))
                .Select(member => Find(member.Value, now[member.Key], $"{path}{member.Key}."))
                .FirstOrDefault(found => found is not null);
    }

    private static Dictionary<string, JsonElement> MembersOf(JsonElement value)
    {
        Dictionary<string, JsonElement> members = new(StringComparer.OrdinalIgnoreCase);
        foreach (JsonProperty member in value.EnumerateObject())
            members[member.Name] = member.Value;
        return members;
    }
}
