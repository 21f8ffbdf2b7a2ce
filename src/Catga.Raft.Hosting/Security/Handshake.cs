using System.Security.Cryptography;

namespace Catga.Raft.Hosting.Security;

/// <summary>
/// The mutual authentication of two nodes, independent of the connection. Each side sends a random nonce, and then its
/// hello with a proof over all earlier messages. So recorded messages cannot be used again.
/// </summary>
/// <remarks>
/// <code>
/// dialer   → opening    protocol versions, nonce
/// acceptor → challenge  protocol versions, nonce
/// dialer   → proof      hello of the dialer,   HMAC("dialer",   opening, challenge, hello)
/// acceptor → proof      hello of the acceptor, HMAC("acceptor", opening, challenge, both hellos)
/// both     → sealed     the first frame under keys that are derived from all four
/// </code>
/// The dialer proves first, so a caller without the secret learns only a nonce. If a node connects to a wrong address,
/// the receiver can use its proof to test guesses of the secret. So the secret must be long and random. The handshake
/// does not depend on clocks.
/// </remarks>
internal sealed class Handshake(SharedSecret secret, bool isDialer)
{
    public const int ProofBytes = HMACSHA256.HashSizeInBytes;

    private readonly List<byte[]> _messages = [];
    private SharedSecret _secret = secret;

    /// <summary>Adds the next message of either side, in the order of the connection.</summary>
    public void Add(ReadOnlySpan<byte> message) => _messages.Add(message.ToArray());

    /// <summary>Creates the proof of this side. Its own hello must have been added.</summary>
    public byte[] Prove() => _secret.Prove(Transcript(isDialer ? "dialer" : "acceptor"));

    /// <summary>Checks the proof of the other side. The other side's hello must have been added.</summary>
    public bool Accepts(ReadOnlySpan<byte> proof)
    {
        byte[] transcript = Transcript(isDialer ? "acceptor" : "dialer");
        if (CryptographicOperations.FixedTimeEquals(proof, _secret.Prove(transcript)))
            return true;
        if (isDialer || _secret.Secondary is not { } secondary)
            return false;

        // The acceptor continues with the dialer's secret, which may be the only one that the dialer has.
        _secret = secondary;
        return Accepts(proof);
    }

    /// <summary>Derives the keys of the connection. Both proofs must have been checked.</summary>
    public SessionKeys DeriveKeys()
    {
        byte[] transcript = Transcript("session");
        string own = isDialer ? "dialer" : "acceptor";
        string other = isDialer ? "acceptor" : "dialer";
        return new SessionKeys
        {
            SendFrames = _secret.Derive(transcript, $"catga 1 {own} frames", SessionKeys.KeyBytes),
            ReceiveFrames = _secret.Derive(transcript, $"catga 1 {other} frames", SessionKeys.KeyBytes),
        };
    }

    // The length is written before each message, so that different conversations never give the same bytes.
    private byte[] Transcript(string role)
    {
        using MemoryStream transcript = new();
        using BinaryWriter writer = new(transcript);
        writer.Write("catga peers 1");
        writer.Write(role);
        foreach (byte[] message in _messages)
        {
            writer.Write(message.Length);
            writer.Write(message);
        }

        writer.Flush();
        return transcript.ToArray();
    }
}

/// <summary>The keys that two nodes have in common after a handshake, one for each direction.</summary>
internal sealed record SessionKeys
{
    public const int KeyBytes = 32;

    public required byte[] SendFrames { get; init; }

    public required byte[] ReceiveFrames { get; init; }
}
