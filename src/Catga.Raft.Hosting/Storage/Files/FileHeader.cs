using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using Catga.Raft.Hosting.Format;

namespace Catga.Raft.Hosting.Storage.Files;

/// <summary>The header of every stored file. It identifies the file type, and has a checksum.</summary>
/// <remarks>
/// <code>
/// type 8 · version 4 · length 4, of the whole header · checksum 4 · fields · zeros
/// </code>
/// </remarks>
internal static class FileHeader
{
    /// <summary>The version of all stored files. Every change of a format raises it.</summary>
    public const int Version = 2;

    private const int VersionAt = 8;
    private const int LengthAt = 12;
    private const int SumAt = 16;
    private const int FixedBytes = 20;
    private const int MaxBytes = 1024 * 1024;

    /// <summary>Creates a header. Zeros fill it up to the minimum length.</summary>
    public static byte[] Encode(ReadOnlySpan<byte> type, ByteWriter fields, int minBytes = 0)
    {
        byte[] header = new byte[Math.Max(minBytes, FixedBytes + fields.Length)];
        type.CopyTo(header);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(VersionAt), Version);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(LengthAt), header.Length);
        fields.Written.CopyTo(header.AsMemory(FixedBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(SumAt), Sum(header));
        return header;
    }

    /// <summary>
    /// Checks the header of a file, and returns its fields. <paramref name="name"/> is the expected type's name in
    /// messages, such as "backup". The content begins after the <paramref name="length"/> bytes of the header.
    /// </summary>
    public static ByteReader Read(IFile file, ReadOnlySpan<byte> type, string name, out int length)
    {
        byte[] header = new byte[FixedBytes];
        if (file.Read(0, header) < FixedBytes || !header.AsSpan().StartsWith(type))
            throw new InvalidDataException($"The file is not a {name}.");
        if (BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(VersionAt)) is var version && version != Version)
            throw new InvalidDataException($"The {name} has version {version}, but this program reads {Version}.");

        length = BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(LengthAt));
        header = new byte[Math.Clamp(length, FixedBytes, MaxBytes)];
        return file.Read(0, header) == length
            && BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(SumAt)) == Sum(header)
                ? new ByteReader(header.AsMemory(FixedBytes))
                : throw new InvalidDataException($"The beginning of the {name} is damaged or incomplete.");
    }

    private static uint Sum(ReadOnlySpan<byte> header) =>
        Checksum.Of(header[FixedBytes..], BinaryPrimitives.ReadUInt64LittleEndian(header[VersionAt..]));
}

/// <summary>Calculates CRC32C checksums, which detect all errors of one or two bits.</summary>
internal static class Checksum
{
    public static uint Of(ReadOnlySpan<byte> bytes, ulong seed = 0)
    {
        // The seed depends on the position of the data, so that data at a wrong position is detected.
        uint crc = BitOperations.Crc32C(uint.MaxValue, seed);
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(bytes);
        foreach (ulong word in words)
            crc = BitOperations.Crc32C(crc, BitConverter.IsLittleEndian ? word : Swap(word));
        foreach (byte rest in bytes[(words.Length * sizeof(ulong))..])
            crc = BitOperations.Crc32C(crc, rest);
        return ~crc;
    }

    private static ulong Swap(ulong word) => System.Buffers.Binary.BinaryPrimitives.ReverseEndianness(word);
}
