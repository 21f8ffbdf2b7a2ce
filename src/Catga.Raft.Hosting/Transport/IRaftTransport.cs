using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Connects this node to the others. No method blocks, and messages can get lost.</summary>
internal interface IRaftTransport : IAsyncDisposable
{
    /// <summary>Starts to open and accept connections.</summary>
    void Start(ITransportEvents events);

    /// <summary>Sets the nodes to connect to, and closes connections that were opened to others.</summary>
    void SetPeers(IReadOnlyCollection<Uri> endpoints);

    /// <summary>Sends a message to a member. It is dropped if that incarnation of the node is not connected.</summary>
    void Send(MemberId to, RaftMessage message);

    /// <summary>Sends a message about the cluster itself.</summary>
    void Send(MemberId to, FormationMessage message);

    /// <summary>Closes the connection to a node, and tells it the reason.</summary>
    void Refuse(MemberId peer, string reason);
}

/// <summary>Receives the events of a transport, on many threads but in order for each connection.</summary>
/// <remarks>
/// The methods must return quickly: a connection counts as broken if no message is read from it for some seconds. An
/// exception closes the connection.
/// </remarks>
internal interface ITransportEvents
{
    /// <summary>Returns this node's current hello.</summary>
    PeerHello DescribeSelf();

    /// <summary>Decides whether a node can connect. Returns null, or a reason that both nodes log.</summary>
    string? CheckPeer(PeerHello peer);

    /// <summary>A connection is open, and both sides have accepted it.</summary>
    void PeerConnected(PeerHello peer);

    void PeerDisconnected(MemberId peer);

    void MessageReceived(MemberId from, RaftMessage message);

    /// <summary>A message about the cluster itself has arrived.</summary>
    void MessageReceived(MemberId from, FormationMessage message);
}
