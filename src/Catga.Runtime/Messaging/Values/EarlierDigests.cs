using System.Numerics;
using System.Security.Cryptography;

namespace Catga.Messaging.Values;

/// <summary>Recognizes the digest of a message from a release whose type had fewer optional members.</summary>
/// <remarks>
/// A digest covers the whole JSON, because replicas of every release compare it. The members that were added since are
/// unknown, so this class tries the combinations of those that have their default values.
/// </remarks>
internal static class EarlierDigests
{
    private const int MaxMembers = 12;
    private const int MaxHashedBytes = 16 * 1024 * 1024;

    internal static byte[]? Find(ReadOnlySpan<byte> start, ReadOnlySpan<byte> json, JsonShape shape)
    {
        List<(JsonMember Member, Range Text)> defaults = [];
        _ = new JsonScan(json, shape, ValueRole.Message, defaults);
        defaults.Sort((one, other) => one.Text.Start.Value - other.Text.Start.Value);

        // New members are usually the last ones, and few.
        JsonMember[] members = [.. defaults.Select(each => each.Member).Reverse().Distinct().Take(MaxMembers)];
        byte[] buffer = new byte[json.Length];
        foreach (int removed in Enumerable.Range(1, (1 << members.Length) - 1)
            .OrderBy(set => BitOperations.PopCount((uint)set)).Take(MaxHashedBytes / json.Length))
        {
            int read = 0;
            int length = 0;
            foreach ((JsonMember member, Range text) in defaults)
            {
                if (Array.IndexOf(members, member) is >= 0 and var bit && (removed & (1 << bit)) != 0
                    && text.Start.Value >= read)
                    (length, read) = (Append(json[read..text.Start], buffer, length), text.End.Value);
            }

            byte[] digest = SHA256.HashData(buffer.AsSpan(0, Append(json[read..], buffer, length)));
            if (digest.AsSpan().StartsWith(start))
                return digest;
        }

        return null;
    }

    // If the first member of an object is removed, so is the comma after it.
    private static int Append(ReadOnlySpan<byte> text, byte[] buffer, int length)
    {
        text = length > 0 && buffer[length - 1] == '{' && text is [(byte)',', .. var rest] ? rest : text;
        text.CopyTo(buffer.AsSpan(length));
        return length + text.Length;
    }
}
