using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace Catga.Raft.Hosting.Format;

/// <summary>
/// Reads what a <see cref="ByteWriter"/> has written. Throws an <see cref="InvalidDataException"/> if the bytes are not
/// valid, and never allocates more memory than the input length justifies.
/// </summary>
internal ref struct ByteReader(ReadOnlyMemory<byte> bytes)
{
    private readonly ReadOnlyMemory<byte> _memory = bytes;
    private readonly ReadOnlySpan<byte> _bytes = bytes.Span;
    private int _position;

    public readonly int Remaining => _bytes.Length - _position;

    public byte Byte() => Take(1)[0];

    public bool Flag() => Byte() switch
    {
        0 => false,
        1 => true,
        byte other => throw new InvalidDataException($"A flag is 0 or 1, not {other}."),
    };

    public long Number()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Byte();
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
                return (long)value;
        }

        throw new InvalidDataException("A number has too many bytes.");
    }

    /// <summary>Reads a number that must not be negative.</summary>
    public long Unsigned()
    {
        long value = Number();
        return value >= 0 ? value : throw new InvalidDataException($"The number {value} is negative.");
    }

    /// <summary>Reads the number of items that follow. It is checked before memory is allocated for them.</summary>
    /// <param name="leastBytesEach">The minimum size of each item, in bytes.</param>
    /// <param name="most">The maximum number of items.</param>
    public int Count(int leastBytesEach = 1, int most = int.MaxValue)
    {
        long count = Unsigned();
        if (count > most)
            throw new InvalidDataException($"A list has {count} items, but at most {most} are allowed.");
        return count <= Remaining / leastBytesEach
            ? (int)count
            : throw new InvalidDataException($"A list has {count} items, but only {Remaining} bytes follow.");
    }

    public ulong Fixed() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)));

    public long OrderedNumber() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    public Guid Id() => new(Take(16), bigEndian: true);

    /// <summary>Reads bytes without copying them. The result refers to the memory that is being read.</summary>
    public ReadOnlyMemory<byte> Memory()
    {
        int length = Take(Count()).Length;
        return _memory.Slice(_position - length, length);
    }

    public byte[] Bytes() => Take(Count()).ToArray();

    /// <summary>Reads a string of at most <paramref name="maxBytes"/> bytes in UTF-8.</summary>
    public string Text(int maxBytes = int.MaxValue)
    {
        ReadOnlySpan<byte> text = Take(Count(most: maxBytes));
        return Utf8.IsValid(text)
            ? Encoding.UTF8.GetString(text)
            : throw new InvalidDataException("A string is not valid UTF-8.");
    }

    public string? OptionalText() => Flag() ? Text() : null;

    public byte[]? OptionalBytes() => Flag() ? Bytes() : null;

    public TimeSpan Duration() => new(Unsigned());

    /// <summary>Checks that nothing follows.</summary>
    public readonly void End()
    {
        if (Remaining > 0)
            throw new InvalidDataException($"{Remaining} more bytes follow than expected.");
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > Remaining)
            throw new InvalidDataException($"{count} bytes were expected, but only {Remaining} follow.");
        _position += count;
        return _bytes.Slice(_position - count, count);
    }
}
