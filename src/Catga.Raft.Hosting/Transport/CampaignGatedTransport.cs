using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Transport;

/// <summary>
/// Drops the messages that would make this node the leader before <see cref="CampaignGate"/> allows it. That is safe,
/// because Raft expects messages to get lost. The node still votes and receives the log, and the only voter of a
/// cluster needs no message to lead.
/// </summary>
internal sealed class CampaignGatedTransport(IRaftTransport transport, CampaignGate gate, TimeSpan electionTimeout)
    : IRaftTransport
{
    public void Start(ITransportEvents events) => transport.Start(new Events(events, gate, electionTimeout));

    public void SetPeers(IReadOnlyCollection<Uri> endpoints) => transport.SetPeers(endpoints);

    public void Send(MemberId to, RaftMessage message)
    {
        if (message is not PreVoteRequest || gate.MayCampaign(electionTimeout))
            transport.Send(to, message);
    }

    public void Send(MemberId to, FormationMessage message) => transport.Send(to, message);

    public void Refuse(MemberId peer, string reason) => transport.Refuse(peer, reason);

    public ValueTask DisposeAsync() => transport.DisposeAsync();

    private sealed class Events(ITransportEvents events, CampaignGate gate, TimeSpan electionTimeout) : ITransportEvents
    {
        public PeerHello DescribeSelf() => events.DescribeSelf();

        public string? CheckPeer(PeerHello peer) => events.CheckPeer(peer);

        public void PeerConnected(PeerHello peer) => events.PeerConnected(peer);

        public void PeerDisconnected(MemberId peer) => events.PeerDisconnected(peer);

        public void MessageReceived(MemberId from, RaftMessage message)
        {
            if (message is not TimeoutNow || gate.MayCampaign(electionTimeout))
                events.MessageReceived(from, message);
        }

        public void MessageReceived(MemberId from, FormationMessage message) => events.MessageReceived(from, message);
    }
}
