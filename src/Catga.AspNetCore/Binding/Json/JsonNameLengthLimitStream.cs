namespace Catga.AspNetCore.Binding;

/// <summary>Passes UTF-8 JSON through, and rejects it as soon as a property name or a key is too long.</summary>
/// <remarks>
/// If a value is wrong, System.Text.Json puts the names on its path into its exception, and needs thirteen times their
/// size for that. One name of 30 MB would fill a heap of 512 MiB.
/// </remarks>
internal sealed class JsonNameLengthLimitStream(Stream json) : Stream
{
    /// <summary>The maximum name size. A value's path then has at most 16 MB, at the default depth of 64.</summary>
    internal const int MaxBytes = 250_000;

    private bool _isInText;
    private bool _isEscaped;
    private long _lastTextBytes;

    public override bool CanRead => true;

    public override bool CanWrite => false;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read = await json.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        Check(buffer.Span[..read]);
        return read;
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            json.Dispose();
        base.Dispose(disposing);
    }

    // In JSON, a colon outside a string always follows a name.
    private void Check(ReadOnlySpan<byte> part)
    {
        foreach (byte each in part)
        {
            if (_isInText)
            {
                _isInText = _isEscaped || each != '"';
                _isEscaped = !_isEscaped && each == '\\';
                _lastTextBytes += _isInText ? 1 : 0;
            }
            else if (each == '"')
            {
                _isInText = true;
                _lastTextBytes = 0;
            }
            else if (each == ':' && _lastTextBytes > MaxBytes)
            {
                throw BindingErrorFactory.Of(CatgaError.Invalid(
                    $"A property name in the request body is {_lastTextBytes} bytes long. The limit is {MaxBytes}."));
            }
        }
    }
}
