using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Simulation;

/// <summary>One direction of a link with limited bandwidth: the production queue, a socket buffer, and the wire.</summary>
internal sealed class BandwidthLimitedLink(VirtualTimeScheduler schedule, int bytesPerSecond, TimeSpan latency)
{
    private const int HeaderBytes = 40;
    private const int SocketBufferBytes = 8 * 1024;

    private readonly OutgoingQueue _queue = new(maxBytes: 1024 * 1024, maxMessages: 1024);
    private readonly Dictionary<object, Action> _deliveries = new(ReferenceEqualityComparer.Instance);
    private TimeSpan _busyUntil;
    private bool _isWaitingForRoom;

    public void Send(RaftMessage message, Action deliver)
    {
        // These use the heartbeat connection.
        if (message is Ping { IsUrgent: true } or PingReply)
        {
            schedule.After(latency, deliver);
        }
        else if (_queue.TryAdd(message))
        {
            _deliveries.Add(message, deliver);
            FillSocketBuffer();
        }
    }

    private void FillSocketBuffer()
    {
        while (!_isWaitingForRoom && _queue.TryTake(out object? message) && _deliveries.Remove(message, out Action? deliver))
        {
            _busyUntil = (_busyUntil > schedule.Now ? _busyUntil : schedule.Now) + TimeFor(HeaderBytes + BytesOf(message));
            schedule.At(_busyUntil + latency, deliver);
            TimeSpan hasRoomAt = _busyUntil - TimeFor(SocketBufferBytes);
            if (hasRoomAt <= schedule.Now)
                continue;

            _isWaitingForRoom = true;
            schedule.At(hasRoomAt, () =>
            {
                _isWaitingForRoom = false;
                FillSocketBuffer();
            });
        }
    }

    private TimeSpan TimeFor(int bytes) => TimeSpan.FromSeconds((double)bytes / bytesPerSecond);

    private static int BytesOf(object message) => message switch
    {
        AppendEntries append => append.Entries.Sum(entry => entry.SizeBytes),
        SnapshotChunk chunk => chunk.Content.Length,
        _ => 0,
    };
}
