using System.Buffers.Binary;
using System.Text;

namespace Catga.Raft.Hosting.Format;

/// <summary>Writes the binary format of messages and files into a buffer that can be used again.</summary>
internal sealed class ByteWriter
{
    private const int InitialBytes = 256;
    private const int KeptBytes = 256 * 1024;

    private byte[] _bytes = new byte[InitialBytes];

    public int Length { get; private set; }

    /// <summary>The written bytes. Valid until the next call.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, Length);

    public byte[] ToArray() => Written.ToArray();

    /// <summary>Removes everything after a position.</summary>
    public void Truncate(int length) => Length = length;

    /// <summary>Removes everything. The memory of very large content is released.</summary>
    public void Clear()
    {
        Length = 0;
        if (_bytes.Length > KeptBytes)
            _bytes = new byte[InitialBytes];
    }

    public void Byte(byte value) => Take(1)[0] = value;

    public void Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    /// <summary>Writes seven bits per byte, lowest first. A small number needs one byte, a negative one ten.</summary>
    public void Number(long value)
    {
        ulong rest = (ulong)value;
        for (; rest >= 0x80; rest >>= 7)
            Byte((byte)(rest | 0x80));
        Byte((byte)rest);
    }

    /// <summary>Writes eight bytes. Used for random numbers.</summary>
    public void Fixed(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Take(sizeof(ulong)), value);

    /// <summary>Writes eight bytes that have the same order as the numbers. Used for keys.</summary>
    public void OrderedNumber(long value) => BinaryPrimitives.WriteInt64BigEndian(Take(sizeof(long)), value);

    public void Id(Guid value) => value.TryWriteBytes(Take(16), bigEndian: true, out _);

    /// <summary>Writes the length, and then the bytes.</summary>
    public void Bytes(ReadOnlySpan<byte> value)
    {
        Number(value.Length);
        Raw(value);
    }

    /// <summary>Writes the bytes without their length.</summary>
    public void Raw(ReadOnlySpan<byte> value) => value.CopyTo(Take(value.Length));

    public void Text(string value)
    {
        int length = Encoding.UTF8.GetByteCount(value);
        Number(length);
        Encoding.UTF8.GetBytes(value, Take(length));
    }

    public void OptionalText(string? value)
    {
        Flag(value is not null);
        if (value is not null)
            Text(value);
    }

    public void OptionalBytes(byte[]? value)
    {
        Flag(value is not null);
        if (value is not null)
            Bytes(value);
    }

    private Span<byte> Take(int count)
    {
        int end = checked(Length + count);
        if (end > _bytes.Length)
            Array.Resize(ref _bytes, (int)Math.Min(Array.MaxLength, Math.Max(end, 2L * _bytes.Length)));
        Span<byte> taken = _bytes.AsSpan(Length, count);
        Length = end;
        return taken;
    }
}
