using System.Buffers;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>Writes JSON only up to a limit, so that a huge value costs little memory and time.</summary>
internal sealed class SizeLimitedJsonWriter(int limit) : IBufferWriter<byte>, IDisposable
{
    private const int SmallestRequest = 4096;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(SmallestRequest);
    private int _writtenBytes;
    private bool _isExceeded;

    /// <summary>Returns what the serializer writes; null if that has more bytes than the limit.</summary>
    internal static byte[]? Write(object value, JsonTypeInfo contract, int limit)
    {
        JsonSerializerOptions json = contract.Options;
        using SizeLimitedJsonWriter output = new(limit);
        try
        {
            using Utf8JsonWriter writer = new(output, new()
            {
                Encoder = json.Encoder,
                Indented = json.WriteIndented,
                IndentCharacter = json.IndentCharacter,
                IndentSize = json.IndentSize,
                NewLine = json.NewLine,
                MaxDepth = json.MaxDepth,
                SkipValidation = true,
            });
            JsonSerializer.Serialize(writer, value, contract);
        }
        catch (Exception) when (output._isExceeded)
        {
            return null;
        }

        return output._writtenBytes > limit ? null : output._buffer[..output._writtenBytes];
    }

    /// <summary>Counts the bytes of JSON as if each letter were written in UTF-8, and not as <c>\u0416</c>.</summary>
    internal static int CountAsUtf8(ReadOnlySpan<byte> json)
    {
        int size = json.Length;
        for (int at = json.IndexOf((byte)'\\'); at >= 0; at = json.IndexOf((byte)'\\'))
        {
            if (json[at + 1] == 'u')
            {
                char letter = (char)int.Parse(
                    json.Slice(at + 2, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
                size -= 6 - (letter < 0x80 ? 1 : letter < 0x800 || char.IsSurrogate(letter) ? 2 : 3);
            }

            json = json[(at + 2)..];
        }

        return size;
    }

    public void Advance(int count) => _writtenBytes += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        // The writer asks for three bytes for each character, although most need one.
        _isExceeded |= _writtenBytes + (sizeHint / 3) - SmallestRequest > limit;
        if (_isExceeded)
            throw new JsonException("The value is too large.");

        if (sizeHint >= _buffer.Length - _writtenBytes)
        {
            long size = (long)_writtenBytes + int.Max(sizeHint, _writtenBytes);
            byte[] larger = ArrayPool<byte>.Shared.Rent((int)long.Min(size, Array.MaxLength));
            _buffer.AsSpan(0, _writtenBytes).CopyTo(larger);
            ReturnBuffer();
            _buffer = larger;
        }

        return _buffer.AsMemory(_writtenBytes);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Dispose() => ReturnBuffer();

    private void ReturnBuffer()
    {
        _buffer.AsSpan(0, _writtenBytes).Clear();
        ArrayPool<byte>.Shared.Return(_buffer);
    }
}
