using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>The nodes that have connected to this one. Must be called on the event loop.</summary>
internal sealed class KnownPeers
{
    private readonly Dictionary<MemberId, PeerHello> _connectedPeers = [];
    private readonly Dictionary<NodeId, PeerHello> _newest = [];

    /// <summary>A counter that increases whenever a node connects or disconnects.</summary>
    public int Changes { get; private set; }

    /// <summary>The hello messages of the connected nodes.</summary>
    public IReadOnlyCollection<PeerHello> Connected => _connectedPeers.Values;

    public IReadOnlyCollection<MemberId> ConnectedMembers => _connectedPeers.Keys;

    /// <summary>The connected nodes that can become the leader if they vote.</summary>
    public IReadOnlyCollection<MemberId> PossibleLeaders =>
        [.. _connectedPeers.Values.Where(peer => !peer.IsStandby && !peer.IsObserver).Select(peer => peer.Self)];

    /// <summary>All nodes that have connected, in their newest incarnations.</summary>
    public IReadOnlyCollection<PeerHello> Newest => _newest.Values;

    public void OnPeerConnected(PeerHello peer)
    {
        if (_newest.TryGetValue(peer.Self.Node, out PeerHello? former))
            _connectedPeers.Remove(former.Self);
        _connectedPeers[peer.Self] = peer;
        _newest[peer.Self.Node] = peer;
        Changes++;
    }

    public void OnPeerDisconnected(MemberId peer)
    {
        _connectedPeers.Remove(peer);
        Changes++;
    }

    /// <summary>Records which cluster a connected node belongs to.</summary>
    public void Belongs(MemberId peer, Founding founding, int featureLevel)
    {
        if (!_connectedPeers.TryGetValue(peer, out PeerHello? hello))
            return;

        PeerHello newer = hello with { Founding = founding, CommittedFeatureLevel = featureLevel };
        _connectedPeers[peer] = newer;
        _newest[peer.Node] = newer;
    }

    /// <summary>
    /// Records that the current members no longer ask to join. If such a node is removed, it asks again only after a
    /// restart.
    /// </summary>
    public void RecordJoined(ClusterConfiguration committed)
    {
        foreach (PeerHello peer in _connectedPeers.Values.Where(peer => peer.AsksToJoin).ToArray())
        {
            if (ClusterPhaseResolver.IsMember(committed, peer.Self))
                _connectedPeers[peer.Self] = _newest[peer.Self.Node] = peer with { AsksToJoin = false };
        }
    }

    /// <summary>Returns the hello of a node's newest incarnation, even if it has disconnected.</summary>
    public PeerHello? Find(NodeId node) => _newest.GetValueOrDefault(node);

    public PeerHello? FindConnected(MemberId member) => _connectedPeers.GetValueOrDefault(member);

    /// <summary>Returns the newest incarnation of every known node, including this one.</summary>
    public IReadOnlyCollection<MemberId> KnownIncarnations(MemberId self) =>
        [self, .. _newest.Values.Select(peer => peer.Self)];
}
