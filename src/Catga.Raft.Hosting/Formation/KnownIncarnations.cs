namespace Catga.Raft.Hosting.Formation;

/// <summary>Tracks the newest incarnation of each node. The newest is the one that was authenticated last.</summary>
/// <remarks>
/// An incarnation of a node ends before the next one starts, so the order of authentication is the order of the
/// incarnations. The authentication counts during the handshake, before the node can send messages. Late events of an
/// older incarnation are therefore recognized. This class is thread-safe.
/// </remarks>
internal sealed class KnownIncarnations
{
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, (MemberId Member, Uri Endpoint)> _newest = [];
    private readonly HashSet<MemberId> _endedMembers = [];

    /// <summary>Checks a node that has been authenticated, and records it.</summary>
    /// <returns>Null if the node can connect; otherwise the reason why it cannot.</returns>
    public string? Admit(PeerHello peer)
    {
        lock (_lock)
        {
            if (_endedMembers.Contains(peer.Self))
            {
                return $"The node {peer.Self.Node} at {peer.Endpoint} is running with an old state folder. It has "
                    + "since run with a newer one, which the cluster uses. Stop the node, delete the folder "
                    + $"{FolderName.Of(peer.Self.Node)} in its PersistentStatePath, and start it again. This is safe: "
                    + "the cluster no longer relies on the old folder, and the node receives the whole state from the "
                    + "other nodes.";
            }

            foreach ((MemberId member, Uri endpoint) in _newest.Values)
            {
                if (endpoint == peer.Endpoint && member.Node != peer.Self.Node)
                    return $"The node at {peer.Endpoint} was {member.Node} before, and is {peer.Self.Node} now.";

                // A node that has moved looks like a copy of its folder, which would vote a second time.
                if (member.Node == peer.Self.Node && endpoint != peer.Endpoint)
                    return $"The node {member.Node} is at {endpoint}, but another node has the same name at "
                        + $"{peer.Endpoint}. If it has moved there, remove it from the cluster and add it again.";
            }

            if (_newest.TryGetValue(peer.Self.Node, out (MemberId Member, Uri Endpoint) known)
                && known.Member != peer.Self)
            {
                _endedMembers.Add(known.Member);
            }

            _newest[peer.Self.Node] = (peer.Self, peer.Endpoint);
            return null;
        }
    }

    /// <summary>Returns true if a newer incarnation of the same node has connected since.</summary>
    public bool HasEnded(MemberId member)
    {
        lock (_lock)
            return _endedMembers.Contains(member);
    }

    /// <summary>Removes a node that has left the cluster, so that another node can use its name and endpoint.</summary>
    public void Forget(NodeId node)
    {
        lock (_lock)
            _newest.Remove(node);
    }
}
