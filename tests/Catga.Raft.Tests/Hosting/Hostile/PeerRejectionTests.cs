using Catga.Raft.Hosting.Formation;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Hostile;

/// <summary>An authenticated but incompatible peer is rejected, and both nodes log the reason.</summary>
public sealed class PeerRejectionTests
{
    [Fact]
    public async Task A_repeated_rejection_is_logged_once_on_each_side()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        int judged = 0;
        one.Events.PeerCheckResult = peer =>
        {
            Interlocked.Increment(ref judged);
            return $"{peer.Self.Node} is of cluster B, and this node of cluster A";
        };

        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);

        await Poll.UntilAsync("they have tried again and again", () => Volatile.Read(ref judged) >= 5);
        Assert.Equal(1, one.Log.Count("two is of cluster B, and this node of cluster A"));
        Assert.Equal(1, two.Log.Count("it rejected this node: two is of cluster B, and this node of cluster A"));
        Assert.Equal((0, 0), (one.Events.MetCount, two.Events.MetCount));
    }

    [Fact]
    public async Task Peers_connect_once_the_reason_for_the_rejection_is_gone()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        one.Events.PeerCheckResult = _ => "not yet";
        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);
        await Poll.UntilAsync("it was refused", () => two.Log.Has("not yet"));

        one.Events.PeerCheckResult = _ => null;

        await TransportTestHost.MetAsync(one, two);
    }

    [Fact]
    public async Task An_open_stream_that_is_rejected_closes_and_both_sides_log_the_reason()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        await Streams.PeerConnectionTests.ConnectAsync(one, two);

        one.Events.PeerCheckResult = _ => "the clusters differ";
        one.Transport.Refuse(two.Self, "it founded another cluster");

        await Poll.UntilAsync(
            "both know", () => one.Log.Has("it founded another cluster") && two.Log.Has("it reported: it founded another cluster"));
        await Poll.UntilAsync("both parted", () => one.Events.PartedCount == 1 && two.Events.PartedCount == 1);
    }

    [Theory]
    [InlineData(3, 4)]
    [InlineData(1, 1)]
    public async Task An_incompatible_protocol_version_is_rejected_with_both_ranges(byte oldest, byte newest)
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", new TransportTestHostSettings
        {
            Adjust = options => options with { Versions = (oldest, newest) },
        });

        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);

        await Poll.UntilAsync(
            "both say why",
            () => one.Log.Has($"versions {oldest} to {newest}, and this node 2 to 2")
                && two.Log.Has($"versions 2 to 2, and this node {oldest} to {newest}"));
        Assert.Equal((0, 0), (one.Events.MetCount, two.Events.MetCount));
    }

    [Fact]
    public async Task Peers_with_overlapping_protocol_versions_connect()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", new TransportTestHostSettings
        {
            Adjust = options => options with { Versions = (1, 9) },
        });

        await Streams.PeerConnectionTests.ConnectAsync(one, two);
    }

    [Fact]
    public async Task A_node_that_connects_to_itself_at_another_address_is_rejected()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", new TransportTestHostSettings
        {
            Adjust = options => options with { LocalEndpoint = new Uri("http://localhost:1"), HeadStart = TimeSpan.Zero },
        });

        one.Events.PeerCheckResult = peer => PeerCompatibilityCheck.Of(one.Events.Self, peer);

        one.Transport.SetPeers([one.Address]);

        await Poll.UntilAsync("it says so", () => one.Log.Has("has connected to itself"));
        Assert.Equal(0, one.Events.MetCount);
    }

    [Fact]
    public async Task Two_nodes_with_the_same_name_reject_each_other_and_log_both_addresses()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("same", new TransportTestHostSettings { Incarnation = 1 });
        await using TransportTestHost two = await TransportTestHost.StartAsync("same", new TransportTestHostSettings { Incarnation = 2 });
        one.Events.PeerCheckResult = peer => PeerCompatibilityCheck.Of(one.Events.Self, peer);

        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);

        await Poll.UntilAsync(
            "it says where they are", () => one.Log.Has($"The nodes at {one.Address} and {two.Address} have the same name, same"));
        Assert.Equal((0, 0), (one.Events.MetCount, two.Events.MetCount));
    }
}
