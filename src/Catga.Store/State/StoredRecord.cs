using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Catga.Store.State;

/// <summary>
/// A key, its value and its version in one array that never changes. With separate objects, a large store would need
/// more memory.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal readonly struct StoredRecord
{
    private const int HeaderBytes = 12;

    // The header of the array, and an allowance for the map. All nodes must agree on it, so it cannot change.
    private const int OverheadBytes = 72;

    internal StoredRecord(byte[] bytes) => Bytes = bytes;

    internal StoredRecord(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long version)
    {
        Bytes = GC.AllocateUninitializedArray<byte>(HeaderBytes + key.Length + value.Length);
        BinaryPrimitives.WriteInt64LittleEndian(Bytes, version);
        BinaryPrimitives.WriteInt32LittleEndian(Bytes.AsSpan(8), key.Length);
        key.CopyTo(Bytes.AsSpan(HeaderBytes));
        value.CopyTo(Bytes.AsSpan(HeaderBytes + key.Length));
    }

    internal byte[] Bytes { get; }

    /// <summary>The log index of the entry that wrote the record.</summary>
    internal long Version => BinaryPrimitives.ReadInt64LittleEndian(Bytes);

    internal ReadOnlySpan<byte> Key => Bytes.AsSpan(HeaderBytes, KeyLength);

    internal ReadOnlyMemory<byte> Value => Bytes.AsMemory(HeaderBytes + KeyLength);

    /// <summary>How much memory the record uses, in bytes. This is an estimate.</summary>
    internal int Cost => Bytes.Length + OverheadBytes;

    private int KeyLength => BinaryPrimitives.ReadInt32LittleEndian(Bytes.AsSpan(8));

    /// <summary>Calculates the cost of a record without creating it.</summary>
    internal static int CostOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        HeaderBytes + key.Length + value.Length + OverheadBytes;

    /// <summary>Checks bytes that were read from a snapshot.</summary>
    internal static bool IsWellFormed(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeaderBytes
        && BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]) is >= 0 and var keyLength
        && keyLength <= bytes.Length - HeaderBytes;
}
