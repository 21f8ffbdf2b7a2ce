using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Security.Cryptography;

namespace Catga.Messaging.Values;

/// <summary>Recognizes the large values that this process has serialized, which have no unknown members.</summary>
/// <remarks>Hashing a value costs a small part of scanning it.</remarks>
internal sealed class WrittenValues
{
    private const int MinBytes = 4_096;
    private const int Capacity = 1_024;

    private readonly ConcurrentDictionary<(JsonShape Shape, UInt128 Digest), bool> _values = new();

    // Without the seed, a user could prepare a value with the digest of another one.
    private readonly long _seed = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    /// <summary>Remembers a new value, and returns whether the one that it replaces was written as this type.</summary>
    internal bool Replace(JsonShape shape, ReadOnlySpan<byte> stored, ReadOnlySpan<byte> written)
    {
        bool isOwn = stored.Length >= MinBytes && _values.TryRemove((shape, DigestOf(stored)), out _);
        if (written.Length < MinBytes)
            return isOwn;

        if (_values.Count >= Capacity)
            _values.Clear();
        _values[(shape, DigestOf(written))] = true;
        return isOwn;
    }

    private UInt128 DigestOf(ReadOnlySpan<byte> json) => XxHash128.HashToUInt128(json, _seed);
}
