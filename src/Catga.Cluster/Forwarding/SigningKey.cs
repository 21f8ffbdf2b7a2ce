using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Catga.Cluster.Forwarding;

/// <summary>The key for requests and responses that is derived from one secret.</summary>
internal sealed class SigningKey(string secret)
{
    private readonly byte[] _key = HKDF.DeriveKey(
        HashAlgorithmName.SHA256,
        Encoding.UTF8.GetBytes(secret),
        HMACSHA256.HashSizeInBytes,
        info: "catga requests 1"u8.ToArray());

    // Creating an HMAC takes longer than hashing a short text, so the instances are pooled.
    private readonly ConcurrentQueue<IncrementalHash> _idleHashes = [];

    public void Sign(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, Span<byte> hexadecimal)
    {
        if (!_idleHashes.TryDequeue(out IncrementalHash? hash))
            hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _key);
        Span<byte> proof = stackalloc byte[HMACSHA256.HashSizeInBytes];
        hash.AppendData(head);
        hash.AppendData(body);
        hash.GetHashAndReset(proof);
        _idleHashes.Enqueue(hash);
        Convert.TryToHexStringLower(proof, hexadecimal, out _);
    }

    public bool HasSigned(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, ReadOnlySpan<byte> hexadecimal)
    {
        Span<byte> expected = stackalloc byte[2 * HMACSHA256.HashSizeInBytes];
        Sign(head, body, expected);
        return CryptographicOperations.FixedTimeEquals(expected, hexadecimal);
    }
}
