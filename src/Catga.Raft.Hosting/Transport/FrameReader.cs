using Catga.Raft.Hosting.Security;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Reads encrypted frames.</summary>
internal sealed class FrameReader(BufferedStreamReader source, FrameCipher cipher, int maxFrameBytes) : IDisposable
{
    /// <inheritdoc cref="BufferedStreamReader.ReceivedBytes"/>
    public long ReceivedBytes => source.ReceivedBytes;

    public async ValueTask<(FrameKind Kind, ReadOnlyMemory<byte> Payload)> ReadAsync(
        CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> start = await source.PeekAsync(FrameCipher.LengthBytes, cancellationToken)
            .ConfigureAwait(false);
        int length = FrameCipher.LengthOf(start.Span, maxFrameBytes);
        ReadOnlyMemory<byte> frame = await source.PeekAsync(length, cancellationToken).ConfigureAwait(false);

        // Every frame gets its own memory, because the commands in it are kept without a copy.
        byte[] payload = GC.AllocateUninitializedArray<byte>(length - FrameCipher.OverheadBytes);
        FrameKind kind = cipher.Open(frame.Span, payload);
        source.Advance(length);
        return (kind, payload);
    }

    public void Dispose() => cipher.Dispose();
}

/// <summary>Writes encrypted frames, each with one write. Only one thread at a time can use it.</summary>
internal sealed class FrameWriter(Stream stream, FrameCipher cipher) : IDisposable
{
    private const int UsualBytes = 80 * 1024;

    private byte[] _frame = new byte[4 * 1024];

    public async ValueTask WriteAsync(FrameKind kind, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken)
    {
        int length = payload.Length + FrameCipher.OverheadBytes;
        if (length > _frame.Length || (_frame.Length > UsualBytes && length <= UsualBytes))
            _frame = new byte[Math.Max(length, Math.Min(UsualBytes, length * 2))];
        cipher.Seal(kind, payload.Span, _frame);
        await stream.WriteAsync(_frame.AsMemory(0, length), cancellationToken).ConfigureAwait(false);
        await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => cipher.Dispose();
}

/// <summary>Reads a stream in large blocks, and returns the requested number of bytes.</summary>
internal sealed class BufferedStreamReader(Stream stream)
{
    private const int UsualBytes = 160 * 1024;

    // The buffer is small at first, so that callers that are not authenticated use little memory.
    private byte[] _buffer = new byte[4 * 1024];
    private int _start;
    private int _end;
    private long _receivedBytes;

    /// <summary>The number of bytes that have arrived. Any thread can read it.</summary>
    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>Returns the next bytes without consuming them. They are valid until the next call.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> PeekAsync(int count, CancellationToken cancellationToken)
    {
        if (_start + count > _buffer.Length || _start == _end)
            MakeRoom(count);
        while (_end - _start < count)
        {
            int read = await stream.ReadAsync(_buffer.AsMemory(_end), cancellationToken).ConfigureAwait(false);
            if (read == 0)
            {
                throw new EndOfStreamException(
                    _end == _start ? "the connection ended" : "the connection ended within a frame");
            }

            _end += read;
            Volatile.Write(ref _receivedBytes, _receivedBytes + read);
        }

        return _buffer.AsMemory(_start, count);
    }

    public void Advance(int count) => _start += count;

    private void MakeRoom(int count)
    {
        int kept = _end - _start;
        if (count > _buffer.Length || (_buffer.Length > UsualBytes && Math.Max(count, kept) <= UsualBytes))
        {
            byte[] other = new byte[Math.Max(count, UsualBytes)];
            _buffer.AsSpan(_start, kept).CopyTo(other);
            _buffer = other;
        }
        else if (_start > 0)
        {
            _buffer.AsSpan(_start, kept).CopyTo(_buffer);
        }

        _start = 0;
        _end = kept;
    }
}
