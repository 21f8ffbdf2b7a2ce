using System.Threading.Channels;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Security;

namespace Catga.Raft.Hosting.Transport;

/// <summary>A connection that carries only pings and their replies. See <see cref="HeartbeatConnections"/>.</summary>
internal sealed class HeartbeatConnection(OpenedStream opened, Action abort, ITransportEvents events)
{
    // Only the newest pings matter.
    private const int MaxWaiting = 8;

    private readonly Channel<RaftMessage> _waitingMessages = Channel.CreateBounded<RaftMessage>(
        new BoundedChannelOptions(MaxWaiting)
        {
            FullMode = BoundedChannelFullMode.DropOldest,
            AllowSynchronousContinuations = opened.IsDialledHere,
            SingleReader = true,
        });
    private readonly Lock _lock = new();
    private bool _isClosed;

    public PeerHello Peer => opened.Peer;

    public bool IsDialledHere => opened.IsDialledHere;

    public void Send(RaftMessage message) => _waitingMessages.Writer.TryWrite(message);

    public void Close()
    {
        // The read and write loops take this lock too, so the server cannot reuse the request before it is aborted.
        lock (_lock)
        {
            if (_isClosed)
                return;
            _isClosed = true;
            _waitingMessages.Writer.TryComplete();
            abort();
        }
    }

    /// <summary>Reads and writes until the connection ends. The dialing side uses two threads.</summary>
    public async Task RunAsync()
    {
        await Task.WhenAll(Start(ReadAllAsync), Start(WriteAllAsync)).ConfigureAwait(false);
        opened.Dispose();
    }

    private Task Start(Func<Task> loop) => IsDialledHere
        ? Task.Factory.StartNew(
            () => GuardAsync(loop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Unwrap()
        : Task.Run(() => GuardAsync(loop));

    // The main connection reports what is wrong with a peer.
    private async Task GuardAsync(Func<Task> loop)
    {
        try
        {
            await loop().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            Close();
        }
    }

    private async Task ReadAllAsync()
    {
        while (await opened.Reader.ReadAsync(CancellationToken.None).ConfigureAwait(false)
            is (FrameKind.Messages, var payload))
        {
            ByteReader reader = new(payload);
            if (MessageCodec.Read(ref reader) is RaftMessage message and (Ping or PingReply))
                events.MessageReceived(Peer.Self, message);
        }
    }

    private async Task WriteAllAsync()
    {
        ByteWriter writer = new();
        while (await WaitAsync().ConfigureAwait(false) && _waitingMessages.Reader.TryRead(out RaftMessage? message))
        {
            writer.Clear();
            MessageCodec.Write(writer, message);
            await opened.Writer.WriteAsync(FrameKind.Messages, writer.Written, CancellationToken.None)
                .ConfigureAwait(false);
        }
    }

    // On the dialing side, the sender only wakes this thread, and never writes itself.
    private ValueTask<bool> WaitAsync() => IsDialledHere ? new(Wait()) : _waitingMessages.Reader.WaitToReadAsync();

    private bool Wait() => _waitingMessages.Reader.WaitToReadAsync().AsTask().GetAwaiter().GetResult();
}
