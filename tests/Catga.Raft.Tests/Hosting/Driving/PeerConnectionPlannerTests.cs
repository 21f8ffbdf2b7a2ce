using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Tests.Hosting.Fakes;

namespace Catga.Raft.Tests.Hosting.Driving;

public sealed class PeerConnectionPlannerTests
{
    private static readonly MemberId A = new("a", 1);
    private static readonly MemberId B = new("b", 1);
    private static readonly Uri AtA = new("http://127.0.0.1:1");
    private static readonly Uri AtB = new("http://127.0.0.1:2");

    [Fact]
    public void A_member_whose_removal_is_not_committed_stays_connected()
    {
        using InMemoryPeerNetwork hub = new();
        InMemoryNetworkTransport transport = hub.NewTransport(AtA);
        PeerConnectionPlanner peers = new(transport, HelloOf(A));

        peers.Update(latest: Of(A), committed: Of(A, B), wanted: [], TimeSpan.Zero);

        Assert.Equal([AtB], transport.Peers);
    }

    [Fact]
    public void A_member_whose_removal_is_committed_is_disconnected()
    {
        using InMemoryPeerNetwork hub = new();
        InMemoryNetworkTransport transport = hub.NewTransport(AtA);
        PeerConnectionPlanner peers = new(transport, HelloOf(A));
        peers.Update(latest: Of(A), committed: Of(A, B), wanted: [], TimeSpan.Zero);

        peers.Update(latest: Of(A), committed: Of(A), wanted: [], TimeSpan.Zero);

        Assert.Empty(transport.Peers);
    }

    private static ClusterConfiguration Of(params MemberId[] voters) => new(
        voters,
        addresses: new Dictionary<NodeId, string> { [A.Node] = $"{AtA}", [B.Node] = $"{AtB}" });

    private static PeerHello HelloOf(MemberId self) => new()
    {
        Self = self,
        Endpoint = AtA,
        Bootstrap = [AtA],
        Founding = null,
        JoinsExisting = false,
        BornAt = 0,
        SupportedFeatureLevel = 1,
        CommittedFeatureLevel = 0,
    };
}
