using System.Diagnostics.CodeAnalysis;
using Catga.Raft.Hosting.Format;

namespace Catga.Raft.Hosting.Transport;

/// <summary>
/// The messages that wait to be sent to one peer. They are sent in order, with one exception: a small message overtakes
/// entries and snapshots if more than 64 KiB of them would be sent before it. A heartbeat never does, because the
/// leader treats the data that a heartbeat has overtaken as lost.
/// </summary>
[SuppressMessage(
    "Design", "CA1001:Types that own disposable fields should be disposable",
    Justification = "The semaphore holds no resources, because its wait handle is never used.")]
internal sealed class OutgoingQueue(int maxBytes, int maxMessages)
{
    /// <summary>The maximum number of bytes that can be sent ahead of a small message.</summary>
    public const int OvertakeThresholdBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<(object Message, long Place, long BulkBefore)> _small = new();
    private readonly Queue<(object Message, long Place, int Bytes)> _bulk = new();
    private readonly SemaphoreSlim _signal = new(0);
    private long _nextPlace;
    private long _bulkAdded;
    private long _bulkTaken;
    private bool _isSignalled;
    private bool _isCompleted;

    /// <summary>Adds a message. Returns false if the queue is full or closed.</summary>
    public bool TryAdd(object message)
    {
        int? bulk = BulkBytes(message);
        lock (_gate)
        {
            if (_isCompleted || (bulk is null ? _small.Count >= maxMessages : IsFullFor(bulk.Value)))
                return false;

            if (bulk is { } bytes)
            {
                _bulk.Enqueue((message, _nextPlace++, bytes));
                _bulkAdded += bytes;
            }
            else
            {
                _small.Enqueue((message, _nextPlace++, _bulkAdded));
            }

            Signal();
            return true;
        }
    }

    public bool TryTake([NotNullWhen(true)] out object? message)
    {
        lock (_gate)
        {
            message = null;
            if (_bulk.Count > 0 && (_small.Count == 0 || !Overtakes(_small.Peek())))
            {
                (message, _, int bytes) = _bulk.Dequeue();
                _bulkTaken += bytes;
            }
            else if (_small.Count > 0)
            {
                (message, _, _) = _small.Dequeue();
            }

            return message is not null;
        }
    }

    /// <summary>Waits for work. Returns false if the queue is closed and empty.</summary>
    public async ValueTask<bool> WaitAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_isCompleted)
                return _small.Count + _bulk.Count > 0;
        }

        await _signal.WaitAsync(cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            _isSignalled = false;
            return !_isCompleted || _small.Count + _bulk.Count > 0;
        }
    }

    public void Wake()
    {
        lock (_gate)
            Signal();
    }

    /// <summary>Closes the queue. The remaining messages are still sent.</summary>
    public void Complete()
    {
        lock (_gate)
        {
            _isCompleted = true;
            Signal();
        }
    }

    private static int? BulkBytes(object message) => message switch
    {
        AppendEntries append => SizeOf(append.Entries),
        SnapshotChunk chunk => chunk.Content.Length,
        _ => null,
    };

    private static int SizeOf(IReadOnlyList<LogEntry> entries)
    {
        int bytes = 0;
        for (int at = 0; at < entries.Count; at++)
            bytes += entries[at].SizeBytes;
        return bytes;
    }

    private bool Overtakes((object Message, long Place, long BulkBefore) small) =>
        small.Place < _bulk.Peek().Place || small.BulkBefore - _bulkTaken > OvertakeThresholdBytes;

    // A message that is larger than the limit is accepted if no other data is waiting.
    private bool IsFullFor(int bytes) =>
        _bulk.Count >= maxMessages
        || (bytes > 0 && _bulkAdded > _bulkTaken && _bulkAdded - _bulkTaken + bytes > maxBytes);

    private void Signal()
    {
        if (_isSignalled)
            return;
        _isSignalled = true;
        _signal.Release();
    }
}

/// <summary>Fills the next frame with waiting messages: up to 64 KiB, or one message that is larger.</summary>
internal sealed class FrameFiller(OutgoingQueue queue, int maxPayloadBytes)
{
    private readonly ByteWriter _writer = new();
    private object? _leftoverMessage;
    private string? _dropped;

    /// <summary>The payload of the frame. Valid until the next call.</summary>
    public ReadOnlyMemory<byte> Payload => _writer.Written;

    /// <summary>Fills the frame. Returns false if no message is waiting.</summary>
    public bool TryFill()
    {
        _writer.Clear();
        while (_writer.Length < WireLimits.BulkBytes && TryTake(out object? message))
        {
            int before = _writer.Length;
            bool isWritten = TryWrite(message);
            if (isWritten && before > 0 && _writer.Length > WireLimits.BulkBytes)
            {
                _writer.Truncate(before);
                _leftoverMessage = message;
                break; // The message starts the next frame.
            }

            if (!isWritten || !Fits())
                _writer.Truncate(before);
        }

        return _writer.Length > 0;
    }

    /// <summary>Returns why a message was dropped since the last call, or null if none was.</summary>
    public string? TakeDropped() => Interlocked.Exchange(ref _dropped, null);

    private bool TryTake([NotNullWhen(true)] out object? message)
    {
        message = _leftoverMessage;
        _leftoverMessage = null;
        return message is not null || queue.TryTake(out message);
    }

    private bool TryWrite(object message)
    {
        try
        {
            MessageCodec.Write(_writer, message);
            return true;
        }
        catch (InvalidDataException tooMuch)
        {
            _dropped = tooMuch.Message;
            return false;
        }
    }

    private bool Fits()
    {
        if (_writer.Length <= maxPayloadBytes)
            return true;
        _dropped = $"it has {_writer.Length} bytes, but a frame has room for {maxPayloadBytes}";
        return false;
    }
}
