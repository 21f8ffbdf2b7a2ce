namespace Catga.Inbox;

/// <summary>Stores the <see cref="Requester"/> of a reply as white space after its JSON.</summary>
/// <remarks>
/// A stored reply has no field for it, and Preview 9 rejects a repeat unless the digest covers only the content. Every
/// JSON reader skips white space. Each character stands for two bits, beginning with the lowest ones.
/// </remarks>
internal static class ReplySuffix
{
    private const int Length = 64;

    internal static ReadOnlySpan<byte> Digits => " \t\n\r"u8;

    internal static byte[] Of(Requester requester)
    {
        UInt128 bits = new(requester.User.GetValueOrDefault(), requester.Headers.GetValueOrDefault());
        return bits == 0 ? [] : [.. Enumerable.Range(0, Length).Select(at => Digits[(int)((bits >> (2 * at)) & 3)])];
    }

    /// <summary>Removes the requester in a reply's suffix from a digest, or adds it again.</summary>
    internal static byte[] Toggle(ReadOnlySpan<byte> digest, ReadOnlySpan<byte> reply)
    {
        if (digest.IsEmpty || reply.Length < Length || reply[^Length..].ContainsAnyExcept(Digits))
            return digest.ToArray();

        UInt128 bits = 0;
        for (int at = 1; at <= Length; at++)
            bits = (bits << 2) | (uint)Digits.IndexOf(reply[^at]);
        return new Requester((ulong)bits, (ulong)(bits >> 64)).Toggle(digest);
    }
}
