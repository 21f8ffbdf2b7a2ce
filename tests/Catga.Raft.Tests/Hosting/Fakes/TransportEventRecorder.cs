using System.Collections.Concurrent;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>Takes the place of a node, and records the transport's events.</summary>
internal sealed class TransportEventRecorder(PeerHello self) : ITransportEvents
{
    private readonly ConcurrentQueue<(MemberId From, object What)> _told = new();

    public PeerHello Self { get; set; } = self;

    public Func<PeerHello, string?> PeerCheckResult { get; set; } = _ => null;

    /// <summary>Called for each message, on the thread that delivers it.</summary>
    public Action<MemberId, object>? OnHeard { get; set; }

    /// <summary>Messages, and "met" and "parted", in order.</summary>
    public IReadOnlyList<(MemberId From, object What)> Told => [.. _told];

    public int HeardCount => _told.Count(each => each.What is not string);

    public int MetCount => _told.Count(each => each.What is "met");

    public int PartedCount => _told.Count(each => each.What is "parted");

    public PeerHello DescribeSelf() => Self;

    public string? CheckPeer(PeerHello peer) => PeerCheckResult(peer);

    public void PeerConnected(PeerHello peer) => _told.Enqueue((peer.Self, "met"));

    public void PeerDisconnected(MemberId peer) => _told.Enqueue((peer, "parted"));

    public void MessageReceived(MemberId from, RaftMessage message) => Record(from, message);

    public void MessageReceived(MemberId from, FormationMessage message) => Record(from, message);

    private void Record(MemberId from, object message)
    {
        if (OnHeard is { } heard)
            heard(from, message);
        else
            _told.Enqueue((from, message));
    }
}
