using System.Buffers.Binary;
using System.Collections.Concurrent;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Tracks the clocks of the connected nodes. Each of them sends its time about once a second.</summary>
/// <remarks>
/// Between two reports, the time is calculated with the monotonic clock of this machine. If a report is delayed, the
/// clock of the peer seems to be late by the same time.
/// </remarks>
internal sealed class PeerClocks(TimeProvider clock)
{
    private readonly long _start = clock.GetTimestamp();
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _timeAtStart = new();

    private TimeSpan SinceStart => clock.GetElapsedTime(_start);

    /// <summary>Creates the report of this node, which is its current time in ticks.</summary>
    public byte[] CreateReport()
    {
        byte[] report = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(report, clock.GetUtcNow().UtcTicks);
        return report;
    }

    public void AcceptReport(NodeId peer, ReadOnlySpan<byte> report)
    {
        if (report.Length != sizeof(long)
            || BinaryPrimitives.ReadInt64LittleEndian(report) is not (>= 0 and var ticks)
            || ticks > DateTimeOffset.MaxValue.UtcTicks)
        {
            throw new InvalidDataException("a ping does not contain a valid time");
        }

        _timeAtStart[peer] = TimeSpan.FromTicks(ticks) - SinceStart;
    }

    /// <summary>Returns the current time of a peer's clock, or null if it is not known.</summary>
    public DateTimeOffset? Find(NodeId peer) =>
        _timeAtStart.TryGetValue(peer, out TimeSpan atStart)
            ? new DateTimeOffset(
                Math.Clamp((atStart + SinceStart).Ticks, 0, DateTimeOffset.MaxValue.UtcTicks), TimeSpan.Zero)
            : null;
}

/// <summary>Provides the current time of other nodes' clocks. Thread-safe.</summary>
internal interface IPeerClocks
{
    /// <summary>Returns the time of a node's clock, or null if the node has never been connected to this one.</summary>
    DateTimeOffset? FindTime(NodeId node);
}
