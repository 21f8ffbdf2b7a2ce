using System.Security.Cryptography;
using System.Text;

namespace Catga.Messaging.Values;

/// <summary>Formats the notes of a value: what a reader of another release needs in addition to the JSON.</summary>
/// <remarks>
/// The JSON itself stays as other services and all releases of Catga read and compare it, so an enum remains a number
/// there, and its name is a note. docs/reference/stored-formats.md describes the format. Notes begin with a digest of
/// their JSON, so that they are ignored if a replica that does not know them copies them to another value.
/// </remarks>
internal static class ValueNotes
{
    /// <summary>The segment of a path that stands for every key of a dictionary.</summary>
    internal const string AnyKey = "*/";

    private const int DigestLength = 16;

    private static ReadOnlySpan<byte> MemberStart => ",\"catga:"u8;

    private static ReadOnlySpan<byte> MemberEnd => "\":null"u8;

    internal static string Segment(string member) => $"{Uri.EscapeDataString(member)}/";

    internal static string SegmentOfType(string discriminator) => $"@{Segment(discriminator)}";

    internal static string OfEnum(string path, long number, string name) =>
        FormattableString.Invariant($";{path}{number}={Uri.EscapeDataString(name)}");

    /// <summary>Notes the default value of a member. It is empty for a member whose value no reader needs.</summary>
    internal static string OfDefault(string path, ReadOnlySpan<byte> json) =>
        $";{path}={Uri.EscapeDataString(Encoding.UTF8.GetString(json))}";

    /// <summary>Binds entries to their JSON. Returns null if there are none.</summary>
    internal static string? Sign(string? entries, ReadOnlySpan<byte> json) =>
        entries is null ? null : DigestOf(json) + entries;

    /// <summary>Returns the entries of notes; null if there are none, or if they belong to other JSON.</summary>
    internal static string? Verify(string? notes, ReadOnlySpan<byte> json) =>
        notes?.StartsWith(DigestOf(json), StringComparison.Ordinal) == true ? notes[DigestLength..] : null;

    /// <summary>Returns each entry's text by its key, which is a path, followed by a number for an enum.</summary>
    internal static Dictionary<string, string> Parse(string? entries)
    {
        Dictionary<string, string> parsed = new(StringComparer.Ordinal);
        foreach (string entry in entries?.Split(';') ?? [])
        {
            if (entry.Split('=') is [var key, var text])
                parsed[key] = Uri.UnescapeDataString(text);
        }

        return parsed;
    }

    /// <summary>Adapts entries to a value that has become a member of another one.</summary>
    internal static string? Nest(string? entries, string member) =>
        entries?.Replace(";", $";{Segment(member)}", StringComparison.Ordinal);

    /// <summary>Puts notes into the name of a null member, which readers skip, before an object's last byte.</summary>
    internal static byte[] Embed(ReadOnlySpan<byte> json, string notes, int at) =>
        [.. json[..at], .. MemberStart, .. Encoding.ASCII.GetBytes(notes), .. MemberEnd, .. json[at..]];

    /// <summary>Removes embedded notes from JSON, and returns their entries; null if there are none.</summary>
    internal static string? Extract(ref ReadOnlySpan<byte> json)
    {
        int start = json.LastIndexOf(MemberStart);
        ReadOnlySpan<byte> rest = start < 0 ? [] : json[(start + MemberStart.Length)..];
        if (rest.IndexOf(MemberEnd) is not (>= 0 and var length))
            return null;

        byte[] plain = [.. json[..start], .. rest[(length + MemberEnd.Length)..]];
        string? entries = Verify(Encoding.ASCII.GetString(rest[..length]), plain);
        json = entries is null ? json : plain;
        return entries;
    }

    /// <summary>Returns JSON as the application has serialized it.</summary>
    internal static string Remove(string json)
    {
        if (!json.Contains("\"catga:", StringComparison.Ordinal))
            return json;

        ReadOnlySpan<byte> plain = Encoding.UTF8.GetBytes(json);
        return Extract(ref plain) is null ? json : Encoding.UTF8.GetString(plain);
    }

    private static string DigestOf(ReadOnlySpan<byte> json) =>
        Convert.ToHexStringLower(SHA256.HashData(json), 0, DigestLength / 2);
}
