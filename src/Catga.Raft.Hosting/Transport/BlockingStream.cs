namespace Catga.Raft.Hosting.Transport;

/// <summary>A stream whose asynchronous methods can block their thread, and then need no thread pool.</summary>
internal sealed class BlockingStream(Stream inner) : Stream
{
    /// <summary>Whether the asynchronous methods block. They can then only be ended by closing the stream.</summary>
    public bool IsBlocking { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        IsBlocking ? new(Read(buffer.Span)) : inner.ReadAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!IsBlocking)
            return inner.WriteAsync(buffer, cancellationToken);
        Write(buffer.Span);
        return default;
    }

    public override Task FlushAsync(CancellationToken cancellationToken)
    {
        if (!IsBlocking)
            return inner.FlushAsync(cancellationToken);
        Flush();
        return Task.CompletedTask;
    }

    public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => inner.Write(buffer, offset, count);

    public override void Flush() => inner.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
