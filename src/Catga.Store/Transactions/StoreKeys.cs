using System.Text;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>Converts keys to bytes and back. In UTF-8, the bytes have the same order as the characters.</summary>
internal static class StoreKeys
{
    /// <summary>The prefix of the library's entries. Applications do not see them when they read all entries.</summary>
    internal const string ReservedPrefix = "\0catga/";

    // An invalid character would be replaced, so two different keys could become the same.
    private static readonly UTF8Encoding Strict =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private static readonly byte[] ReservedBytes = Strict.GetBytes(ReservedPrefix);
    private static readonly byte[] AfterReserved = ByteKeyComparer.AfterPrefix(ReservedBytes)!;

    internal static byte[] Of(string key, StoreOptions options)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        byte[] bytes = Strict.GetBytes(key);
        return bytes.Length <= options.MaxKeyBytes
            ? bytes
            : throw new StoreException(StoreErrors.TooLarge(
                $"The key '{key[..int.Min(key.Length, 40)]}…'", bytes.Length, options.MaxKeyBytes,
                nameof(StoreOptions.MaxKeyBytes)));
    }

    internal static byte[] OfPrefix(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return Strict.GetBytes(prefix);
    }

    /// <summary>Finds the range of the keys with a prefix that come after another key.</summary>
    internal static (byte[] From, byte[]? Before) RangeOf(string prefix, string? after)
    {
        byte[] first = OfPrefix(prefix);
        byte[] from = after is null ? first : ByteKeyComparer.After(OfPrefix(after));
        if (ByteKeyComparer.Instance.Compare(from, first) < 0)
            from = first;

        // The reserved keys come before all others, so start after them.
        if (!first.AsSpan().StartsWith(ReservedBytes) && ByteKeyComparer.Instance.Compare(from, AfterReserved) < 0)
            from = AfterReserved;
        return (from, ByteKeyComparer.AfterPrefix(first));
    }

    /// <summary>Whether a reader of this prefix does not see the key, because it belongs to the library.</summary>
    internal static bool IsHidden(ReadOnlySpan<byte> key, ReadOnlySpan<byte> prefix) =>
        key.StartsWith(ReservedBytes) && !prefix.StartsWith(ReservedBytes);

    internal static string Text(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key);
}
