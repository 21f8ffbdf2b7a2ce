using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Catga.Redelivery;

/// <summary>Calculates the ids of repeated attempts. They are the same on every node.</summary>
internal static class AttemptIds
{
    internal static Guid Of(Guid messageId, int failedAttempts)
    {
        Span<byte> source = stackalloc byte[20];
        _ = messageId.TryWriteBytes(source, bigEndian: true, out _);
        BinaryPrimitives.WriteInt32BigEndian(source[16..], failedAttempts);
        return Of(source);
    }

    internal static Guid Of(ReadOnlySpan<byte> source)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        _ = SHA256.HashData(source, hash);

        // Version 8 and the usual variant: an id whose content is defined by the application (RFC 9562, section 5.8).
        hash[6] = (byte)((hash[6] & 0x0F) | 0x80);
        hash[8] = (byte)((hash[8] & 0x3F) | 0x80);
        return new Guid(hash[..16], bigEndian: true);
    }
}
