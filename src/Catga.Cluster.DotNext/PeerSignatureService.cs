using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Catga.Cluster.Forwarding;

namespace Catga.Cluster.DotNext;

/// <summary>
/// Signs the requests between DotNext's nodes with <c>Cluster:Secret</c>, and checks their signatures.
/// </summary>
/// <remarks>
/// DotNext accepts requests from everybody who can reach its endpoint, so a stranger could make the leader resign or
/// write entries. A signature covers the method, the path, the headers that DotNext reads, the body and the time. It is
/// accepted once.
/// </remarks>
internal sealed class PeerSignatureService(ClusterSecret secret, TimeProvider clock)
{
    public const string Header = "X-Catga-Signature";

    /// <summary>How far the clocks of two nodes may be apart.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    private readonly byte[] _key = DeriveKey(secret.Value);
    private readonly byte[]? _secondaryKey = secret.Secondary is null ? null : DeriveKey(secret.Secondary);
    private readonly Lock _lock = new();
    private HashSet<string> _recent = new(StringComparer.Ordinal);
    private HashSet<string> _older = new(StringComparer.Ordinal);
    private DateTimeOffset _rotatedAt = clock.GetUtcNow();

    /// <summary>Signs a request.</summary>
    /// <returns>The time, a dot, and an authentication code.</returns>
    public string Sign(PeerRequest request) => Sign(_key, request, clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Whether a signature is right, no older than the tolerance, and used for the first time.</summary>
    public bool Accepts(PeerRequest request, string signature)
    {
        long now = clock.GetUtcNow().ToUnixTimeMilliseconds();
        return long.TryParse(signature.Split('.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out long time)
            && Math.Abs(now - time) <= Tolerance.TotalMilliseconds
            && (IsSignedWith(_key, time) || (_secondaryKey is not null && IsSignedWith(_secondaryKey, time)))
            && IsFirstUse(signature);

        bool IsSignedWith(byte[] key, long signedAt) => CryptographicOperations.FixedTimeEquals(
            Encoding.ASCII.GetBytes(signature), Encoding.ASCII.GetBytes(Sign(key, request, signedAt)));
    }

    private static string Sign(byte[] key, PeerRequest request, long time)
    {
        StringBuilder text = new($"{time}\n{request.Method}\n{request.Path}\n");
        foreach ((string name, string value) in request.Headers
            .Where(header => IsRead(header.Name)).OrderBy(header => header.Name, StringComparer.OrdinalIgnoreCase))
            text.Append(CultureInfo.InvariantCulture, $"{name.ToUpperInvariant()}:{value}\n");
        text.Append(Convert.ToHexString(request.BodyHash));
        return $"{time}.{Convert.ToHexString(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text.ToString())))}";
    }

    private static byte[] DeriveKey(string? secret) => secret is null
        ? throw new InvalidOperationException(
            "Cluster:Secret is missing. The nodes use it to sign their requests to each other. Set it to the same "
            + "value on all nodes, with at least 16 characters.")
        : HKDF.DeriveKey(
            HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret), HMACSHA256.HashSizeInBytes,
            info: "catga dotnext requests 1"u8.ToArray());

    private static bool IsRead(string header) =>
        header.StartsWith("X-Raft-", StringComparison.OrdinalIgnoreCase)
        || header.ToUpperInvariant() is "X-REQUEST-ID" or "X-RESPECT-LEADERSHIP" or "X-DELIVERY-TYPE" or "CONTENT-TYPE";

    // A signature is valid for the tolerance before and after its time, so it is remembered for twice as long.
    private bool IsFirstUse(string signature)
    {
        lock (_lock)
        {
            if (clock.GetUtcNow() - _rotatedAt > Tolerance * 2)
                (_older, _recent, _rotatedAt) = (_recent, new(StringComparer.Ordinal), clock.GetUtcNow());
            return !_older.Contains(signature) && _recent.Add(signature);
        }
    }
}

/// <summary>What a signature covers.</summary>
internal sealed record PeerRequest(
    string Method, string Path, IEnumerable<(string Name, string Value)> Headers, byte[] BodyHash);
