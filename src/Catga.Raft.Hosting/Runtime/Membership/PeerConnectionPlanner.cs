using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>Tells the transport which nodes to connect to. Must be called on the event loop.</summary>
internal sealed class PeerConnectionPlanner(IRaftTransport transport, PeerHello self)
{
    private readonly Dictionary<Uri, TimeSpan> _leavingPeers = [];
    private HashSet<Uri>? _current;

    /// <summary>Keeps the connection to a removed node for some time, so that the node learns of its removal.</summary>
    public void KeepUntil(string? address, TimeSpan until)
    {
        if (address is not null)
            _leavingPeers[new Uri(address)] = until;
    }

    /// <summary>
    /// Connects to the members, or to the configured nodes if there are none yet, and to nodes that are to be added. A
    /// node that is being removed stays connected until its removal is committed, because it may be the leader.
    /// </summary>
    public void Update(
        ClusterConfiguration latest, ClusterConfiguration committed, IReadOnlyCollection<Uri> wanted, TimeSpan now)
    {
        foreach ((Uri endpoint, TimeSpan until) in _leavingPeers.ToArray())
        {
            if (now >= until)
                _leavingPeers.Remove(endpoint);
        }

        // This node can have another address than the cluster knows.
        IEnumerable<Uri> members = latest.Members.Any()
            ? latest.Addresses.Concat(committed.Addresses)
                .Where(member => member.Key != self.Self.Node.Value).Select(member => new Uri(member.Value))
            : self.Bootstrap;
        HashSet<Uri> peers = [.. members, .. wanted, .. _leavingPeers.Keys];
        peers.Remove(self.Endpoint);
        if (_current?.SetEquals(peers) == true)
            return;

        _current = peers;
        transport.SetPeers(peers);
    }
}

/// <summary>Tells removed members about their removal. Must be called on the event loop.</summary>
internal sealed class RemovedMemberNotifier(
    NodeServices services, PeerConnectionPlanner peers, KnownIncarnations incarnations)
{
    private const int ElectionTimeoutsConnected = 10;

    private readonly HashSet<NodeId> _removedNodes = [];

    public bool Contains(NodeId node) => _removedNodes.Contains(node);

    /// <summary>Records that this node has been removed, according to a member.</summary>
    public void AddSelf(NodeId self) => _removedNodes.Add(self);

    /// <summary>Finds the members that a new committed configuration has removed.</summary>
    public void Compare(ClusterConfiguration former, ClusterConfiguration committed)
    {
        foreach (MemberId removed in former.Members)
        {
            if (committed.Members.Any(member => member.Node == removed.Node))
                continue;

            _removedNodes.Add(removed.Node);
            incarnations.Forget(removed.Node);
            peers.KeepUntil(
                former.AddressOf(removed.Node),
                services.Now + (ElectionTimeoutsConnected * services.Options.ElectionTimeout));
            services.Transport.Send(removed, new FormationMessage.Removed());
        }

        _removedNodes.RemoveWhere(node => committed.Members.Any(member => member.Node == node));
    }
}

/// <summary>
/// Helps nodes that ask to join find the leader, which may not be among the members that they know. Must be called on
/// the event loop.
/// </summary>
internal sealed class JoinRequestResponder(NodeServices services, KnownPeers knownPeers)
{
    private IReadOnlyList<Uri> _members = [];

    /// <summary>Records the member endpoints that a member has reported.</summary>
    public void Learn(FormationMessage.Members members) => _members = members.Endpoints;

    /// <summary>Returns the endpoints that this node connects to in order to join.</summary>
    public IEnumerable<Uri> EndpointsFor(PeerHello self) => self.AsksToJoin ? [.. self.Bootstrap, .. _members] : [];

    /// <summary>Sends the member endpoints to every node that asks to join.</summary>
    public void Answer(ClusterConfiguration committed)
    {
        knownPeers.RecordJoined(committed);
        FormationMessage.Members members = new([.. committed.Addresses.Values.Select(address => new Uri(address))]);
        foreach (PeerHello peer in knownPeers.Connected.Where(peer => peer.AsksToJoin && members.Endpoints.Count > 0))
            services.Transport.Send(peer.Self, members);
    }
}
