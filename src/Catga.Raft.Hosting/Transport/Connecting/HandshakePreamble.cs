using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Catga.Raft.Hosting.Transport;

/// <summary>The first message of each side. It contains the supported protocol versions and a random nonce.</summary>
internal sealed record HandshakePreamble(byte Oldest, byte Newest, byte[] Nonce)
{
    private const int NonceBytes = 32;

    public const int Bytes = 5 + 1 + 1 + NonceBytes;

    private static ReadOnlySpan<byte> Magic => "CATGA"u8;

    public static HandshakePreamble Draw(byte oldest, byte newest) =>
        new(oldest, newest, RandomNumberGenerator.GetBytes(NonceBytes));

    public byte[] Encode() => [.. Magic, Oldest, Newest, .. Nonce];

    public static HandshakePreamble Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Bytes || !bytes.StartsWith(Magic))
            throw new InvalidDataException("The first message is not a greeting.");
        return new HandshakePreamble(bytes[5], bytes[6], bytes[7..].ToArray());
    }

    /// <summary>Returns the highest version that both sides support, or null if there is none.</summary>
    public static byte? Common(HandshakePreamble own, HandshakePreamble other)
    {
        byte newest = Math.Min(own.Newest, other.Newest);
        return newest >= Math.Max(own.Oldest, other.Oldest) ? newest : null;
    }
}

/// <summary>Sends and receives messages before there are keys. Each message starts with its length.</summary>
internal sealed class HandshakeChannel(Stream stream)
{
    public BufferedStreamReader Source { get; } = new(stream);

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> part, CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[sizeof(int) + part.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, part.Length);
        part.CopyTo(bytes.AsMemory(sizeof(int)));
        await stream.WriteAsync(bytes, cancellationToken).ConfigureAwait(false);
        await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<byte[]> ReadAsync(int minBytes, int maxBytes, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> start = await Source.PeekAsync(sizeof(int), cancellationToken).ConfigureAwait(false);
        int length = BinaryPrimitives.ReadInt32LittleEndian(start.Span);
        if (length < minBytes || length > maxBytes)
        {
            throw new InvalidDataException(
                $"A handshake message has {length} bytes, but {minBytes} to {maxBytes} are allowed.");
        }

        ReadOnlyMemory<byte> part =
            await Source.PeekAsync(sizeof(int) + length, cancellationToken).ConfigureAwait(false);
        byte[] bytes = part[sizeof(int)..].ToArray();
        Source.Advance(sizeof(int) + length);
        return bytes;
    }
}
