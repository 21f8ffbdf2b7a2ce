using System.Diagnostics.CodeAnalysis;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Security;

namespace Catga.Raft.Hosting.Transport;

/// <summary>An open connection to a peer, with one task that reads and another one that writes.</summary>
[SuppressMessage(
    "Design", "CA1001:Types that own disposable fields should be disposable",
    Justification = "The source can be cancelled at any time, even after the end.")]
internal sealed class PeerStream
{
    private readonly OpenedStream _stream;
    private readonly RaftTransportOptions _options;
    private readonly ITransportEvents _events;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly PeerClocks _clocks;
    private readonly OutgoingQueue _queue;
    private readonly FrameFiller _filler;
    private readonly CancellationTokenSource _dead;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _offersHeartbeatConnection =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _lastHeardAt;
    private long _heardBytes;
    private volatile bool _isPingDue = true;
    private ConnectionCloseReason? _closeReason;

    public PeerStream(
        OpenedStream opened,
        RaftTransportOptions options,
        ITransportEvents events,
        ILogger logger,
        TimeProvider clock,
        PeerClocks clocks)
    {
        _stream = opened;
        _options = options;
        _events = events;
        _logger = logger;
        _clock = clock;
        _clocks = clocks;
        _queue = new OutgoingQueue(options.MaxQueuedBytes, options.MaxQueuedMessages);
        _filler = new FrameFiller(_queue, options.MaxFrameBytes - FrameCipher.OverheadBytes);
        _dead = new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
        _lastHeardAt = clock.GetTimestamp();
    }

    public PeerHello Peer => _stream.Peer;

    public MemberId Member => _stream.Peer.Self;

    public ConnectionTieBreakCandidate Description =>
        _stream.Description with { IsSilent = Silence > _options.PingInterval * 3 };

    public bool IsDialledHere => _stream.IsDialledHere;

    /// <summary>The endpoint that this node connected to; null if the peer has opened the connection.</summary>
    public Uri? DialledUri => _stream.DialledUri;

    /// <summary>Completes when the connection has been removed from the table and its end has been reported.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Completes when the peer has announced that it accepts a heartbeat connection.</summary>
    public Task OffersHeartbeatConnection => _offersHeartbeatConnection.Task;

    public TimeSpan Silence => _clock.GetElapsedTime(Volatile.Read(ref _lastHeardAt));

    private bool IsEnding => Volatile.Read(ref _closeReason) is not null;

    /// <summary>Returns true if the peer is reached at an endpoint, according to one of the two nodes.</summary>
    public bool IsReachedAt(Uri endpoint) => Peer.Endpoint == endpoint || DialledUri == endpoint;

    /// <summary>Queues a message. Returns false if the queue is full.</summary>
    public bool TrySend(object message) => _queue.TryAdd(message) || IsEnding;

    /// <summary>Sends the queued messages and the reason, and closes the connection.</summary>
    public void Close(string reason, bool isFault = false)
    {
        if (!TryEnd(new ConnectionCloseReason(reason, isFault, ClosingMessage: reason)))
            return;
        _queue.Complete();
        _dead.CancelAfter(_options.ClosingTimeout);
    }

    /// <summary>Closes the connection immediately.</summary>
    public void Abort(string reason, bool isFault = false)
    {
        TryEnd(new ConnectionCloseReason(reason, isFault, ClosingMessage: null));
        _queue.Complete();
        _ = _dead.CancelAsync(); // This may be the thread of the event loop, so the callbacks run on another one.
    }

    /// <summary>Reads and writes until the connection ends. No event is reported after that.</summary>
    public async Task<ConnectionCloseReason> RunAsync(Action abort)
    {
        using ITimer watch = _clock.CreateTimer(
            static stream => ((PeerStream)stream!).CheckLiveness(), this, _options.PingInterval, _options.PingInterval);
        using CancellationTokenRegistration breaking = _dead.Token.UnsafeRegister(
            static state => ((Action)state!)(), abort);

        Task reading = Task.Run(ReadAllAsync);
        Task writing = Task.Run(WriteAllAsync);
        await Task.WhenAll(reading, writing).ConfigureAwait(false);
        _stream.Dispose();
        return _closeReason ?? new ConnectionCloseReason("the connection ended", IsFault: false, ClosingMessage: null);
    }

    public void MarkEnded() => _ended.TrySetResult();

    private async Task ReadAllAsync()
    {
        try
        {
            while (await ReadFrameAsync().ConfigureAwait(false))
            {
            }

            // The other side has sent its last message and waits for the end of the connection.
            await _dead.CancelAsync().ConfigureAwait(false);
        }
        catch (InvalidDataException wrong)
        {
            Close(wrong.Message, isFault: true);
        }
        catch (Exception broken) when (IsBroken(broken))
        {
            Abort(broken.Message);
        }
    }

    private async ValueTask<bool> ReadFrameAsync()
    {
        (FrameKind kind, ReadOnlyMemory<byte> payload) = await _stream.Reader.ReadAsync(_dead.Token)
            .ConfigureAwait(false);
        RecordHeard();
        switch (kind)
        {
            case FrameKind.Messages when payload.IsEmpty:
                _offersHeartbeatConnection.TrySetResult();
                return true;
            case FrameKind.Messages:
                Deliver(payload);
                return true;
            case FrameKind.Ping:
                _clocks.AcceptReport(Member.Node, payload.Span);
                return true;
            case FrameKind.Closing:
                string closingMessage = PeerCheckResult.DecodeReason(payload.Span);
                TryEnd(new ConnectionCloseReason(
                    $"it reported: {closingMessage}", IsFault: false, ClosingMessage: null));
                _queue.Complete();
                return false;
            default:
                throw new InvalidDataException($"a frame has the unknown kind {(byte)kind}");
        }
    }

    private void Deliver(ReadOnlyMemory<byte> payload)
    {
        ByteReader reader = new(payload);
        while (reader.Remaining > 0)
        {
            object message = MessageCodec.Read(ref reader);
            if (!IsEnding)
                Deliver(message);
        }
    }

    private void Deliver(object message)
    {
        try
        {
            if (message is RaftMessage consensus)
                _events.MessageReceived(Member, consensus);
            else
                _events.MessageReceived(Member, (FormationMessage)message);
        }
        catch (Exception failure)
        {
            TransportLog.NotHandled(_logger, failure, Member);
            throw new InvalidDataException("a message could not be handled", failure);
        }
    }

    private async Task WriteAllAsync()
    {
        try
        {
            // The first frame contains the time, so that a node that receives a vote also knows the clock of the voter.
            await WritePingIfDueAsync().ConfigureAwait(false);

            // A frame without messages offers a heartbeat connection.
            if (_options.HeartbeatFallbackAfter is not null)
                await _stream.Writer.WriteAsync(FrameKind.Messages, default, _dead.Token).ConfigureAwait(false);
            while (await _queue.WaitAsync(_dead.Token).ConfigureAwait(false))
                await WriteWaitingAsync().ConfigureAwait(false);

            if (Volatile.Read(ref _closeReason) is { ClosingMessage: { } closingMessage })
            {
                await _stream.Writer
                    .WriteAsync(FrameKind.Closing, PeerCheckResult.EncodeReason(closingMessage), _dead.Token)
                    .ConfigureAwait(false);
            }
        }
        catch (Exception broken) when (IsBroken(broken))
        {
            Abort(broken.Message);
        }
    }

    private async ValueTask WriteWaitingAsync()
    {
        while (_filler.TryFill())
        {
            await _stream.Writer.WriteAsync(FrameKind.Messages, _filler.Payload, _dead.Token).ConfigureAwait(false);
        }

        if (_filler.TakeDropped() is { } reason)
            TransportLog.Dropped(_logger, Member, reason);
        await WritePingIfDueAsync().ConfigureAwait(false);
    }

    private async ValueTask WritePingIfDueAsync()
    {
        if (!_isPingDue || IsEnding)
            return;
        _isPingDue = false;
        await _stream.Writer.WriteAsync(FrameKind.Ping, _clocks.CreateReport(), _dead.Token).ConfigureAwait(false);
    }

    private void CheckLiveness()
    {
        // On a slow link, one large frame can take longer than the limit.
        if (_stream.Reader.ReceivedBytes != Volatile.Read(ref _heardBytes))
            RecordHeard();
        if (Silence > _options.SilenceLimit)
            Abort($"nothing was received for {_options.SilenceLimit.TotalSeconds:0.#} s");
        _isPingDue = true;
        _queue.Wake();
    }

    private void RecordHeard()
    {
        Volatile.Write(ref _heardBytes, _stream.Reader.ReceivedBytes);
        Volatile.Write(ref _lastHeardAt, _clock.GetTimestamp());
    }

    private bool TryEnd(ConnectionCloseReason closeReason) =>
        Interlocked.CompareExchange(ref _closeReason, closeReason, null) is null;

    private static bool IsBroken(Exception failure) =>
        failure is IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException;
}

/// <summary>Describes how a connection has ended. The closing message is sent to the other side.</summary>
internal sealed record ConnectionCloseReason(string Reason, bool IsFault, string? ClosingMessage);
