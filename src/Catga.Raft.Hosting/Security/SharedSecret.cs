using System.Security.Cryptography;
using System.Text;

namespace Catga.Raft.Hosting.Security;

/// <summary>The key that the nodes of a cluster derive from their secret.</summary>
internal sealed class SharedSecret
{
    private readonly byte[] _key;

    /// <summary>
    /// Derives the key. The secret is empty if mutual TLS is used instead: certificates then identify the nodes, and
    /// the key only serves the protocol.
    /// </summary>
    public SharedSecret(string text, string? secondary = null)
    {
        // HKDF-Extract derives a key of full length from a text of any length (RFC 5869, section 2.2).
        _key = HKDF.Extract(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(text), "catga peer secret 1"u8.ToArray());
        Secondary = string.IsNullOrWhiteSpace(secondary) ? null : new SharedSecret(secondary);
    }

    /// <summary>Another secret that callers may use while the secret is rotated.</summary>
    public SharedSecret? Secondary { get; }

    /// <summary>Proves knowledge of the secret and of the transcript.</summary>
    public byte[] Prove(ReadOnlySpan<byte> transcript) => HMACSHA256.HashData(_key, transcript);

    /// <summary>Derives a key for one purpose from the secret and the transcript.</summary>
    public byte[] Derive(ReadOnlySpan<byte> transcript, string purpose, int bytes)
    {
        byte[] session = HKDF.Extract(HashAlgorithmName.SHA256, _key, SHA256.HashData(transcript));
        return HKDF.Expand(HashAlgorithmName.SHA256, session, bytes, Encoding.ASCII.GetBytes(purpose));
    }
}

/// <summary>Proves in the upgrade request that the caller knows the secret.</summary>
/// <remarks>
/// A recorded request can be sent again, so this proof only decides who can begin the <see cref="Handshake"/>. It
/// prevents outsiders from using up the handshakes and failed attempts that an address is allowed. That matters behind
/// a proxy, where outsiders have the same address as the nodes of that machine.
/// </remarks>
internal static class UpgradeProof
{
    public const string Header = "Catga-Proof";

    private const int NonceBytes = 16;

    public static string Make(SharedSecret secret)
    {
        string nonce = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(NonceBytes));
        return nonce + Sign(secret, nonce);
    }

    public static bool IsRight(SharedSecret secret, string proof) =>
        IsSignedWith(secret, proof) || (secret.Secondary is { } secondary && IsSignedWith(secondary, proof));

    private static bool IsSignedWith(SharedSecret secret, string proof)
    {
        const int NonceLength = 2 * NonceBytes;
        return proof.Length > NonceLength && CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(proof[NonceLength..]),
            Encoding.UTF8.GetBytes(Sign(secret, proof[..NonceLength])));
    }

    private static string Sign(SharedSecret secret, string nonce) =>
        Convert.ToHexStringLower(secret.Prove(Encoding.UTF8.GetBytes($"catga upgrade 1 {nonce}")));
}
