using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Transport;
using Catga.Raft.Tests.Hosting.Codec;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Streams;

/// <summary>Two nodes connect with exactly one stream, regardless of which one knows the other.</summary>
public sealed class PeerConnectionTests
{
    private static readonly TransportTestHostSettings Impatient = new()
    {
        Adjust = options => options with { HeadStart = TimeSpan.FromMilliseconds(50) },
    };

    [Fact]
    public async Task Every_message_arrives_unchanged_and_in_order()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        await ConnectAsync(one, two);

        foreach (object message in SampleMessages.Messages)
        {
            Say(one, two, message);
            Say(two, one, message);
        }

        foreach ((TransportTestHost hearer, TransportTestHost speaker) in ((TransportTestHost, TransportTestHost)[])[(one, two), (two, one)])
        {
            await Poll.UntilAsync("all was heard", () => hearer.Events.HeardCount == SampleMessages.Messages.Count);
            Assert.Equal((speaker.Self, "met"), hearer.Events.Told[0]);
            Assert.Equal(
                SampleMessages.Messages.Select(SampleMessages.Describe),
                hearer.Events.Told.Skip(1).Select(told => SampleMessages.Describe(told.What)));
        }
    }

    [Fact]
    public async Task Connected_peers_know_each_others_clock_time()
    {
        TransportTestHostSettings fast = new() { Clock = new SkewedClock { Skew = TimeSpan.FromDays(2) } };
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", fast);
        await ConnectAsync(one, two);

        await Poll.UntilAsync(
            "both have told the time",
            () => one.Transport.FindTime(two.Self.Node) is not null
                && two.Transport.FindTime(one.Self.Node) is not null);

        TimeSpan ahead = one.Transport.FindTime(two.Self.Node)!.Value - TimeProvider.System.GetUtcNow();
        TimeSpan behind = two.Transport.FindTime(one.Self.Node)!.Value - fast.Clock.GetUtcNow();
        Assert.Equal((2, -2), (Math.Round(ahead.TotalDays), Math.Round(behind.TotalDays)));
        Assert.Null(one.Transport.FindTime(new NodeId("three")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Two_nodes_connect_if_only_one_knows_the_other(bool isLowerTheOneThatKnows)
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", Impatient);
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", Impatient);
        (TransportTestHost lower, TransportTestHost higher) = ConnectionTieBreaker.IsLower(one.Address, two.Address) ? (one, two) : (two, one);
        (TransportTestHost knowing, TransportTestHost known) = isLowerTheOneThatKnows ? (lower, higher) : (higher, lower);

        knowing.Transport.SetPeers([known.Address]);

        await TransportTestHost.MetAsync(one, two);
    }

    [Fact]
    public async Task The_node_with_the_lower_endpoint_opens_the_connection()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", TransportTestHostSettings.Patient);
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", TransportTestHostSettings.Patient);

        await IntroduceBothAsync(one, two);

        Assert.Equal((1, 0), (one.Events.MetCount, one.Events.PartedCount));
        Assert.Equal((1, 0), (two.Events.MetCount, two.Events.PartedCount));
    }

    [Fact]
    public async Task If_both_nodes_connect_one_working_stream_remains()
    {
        TransportTestHostSettings eager = new() { Adjust = options => options with { HeadStart = TimeSpan.Zero } };
        for (int round = 0; round < 20; round++)
        {
            await using TransportTestHost one = await TransportTestHost.StartAsync("one", eager);
            await using TransportTestHost two = await TransportTestHost.StartAsync("two", eager);

            await IntroduceBothAsync(one, two);

            // Messages on a stream that is being closed can be lost, which is allowed.
            await Poll.UntilAsync(
                "both hear",
                () =>
                {
                    Say(one, two, new TimeoutNow(new Term(1)));
                    Say(two, one, new TimeoutNow(new Term(2)));
                    return one.Events.HeardCount > 0 && two.Events.HeardCount > 0;
                });
            await Poll.UntilAsync(
                "one stream is left", () => HasOneStream(one) && HasOneStream(two) && HaveTheSame(one, two));
        }
    }

    [Fact]
    public async Task Two_nodes_connect_twice_if_the_connection_from_the_lower_endpoint_is_late()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        (TransportTestHost lower, TransportTestHost higher) = ConnectionTieBreaker.IsLower(one.Address, two.Address) ? (one, two) : (two, one);
        Task early = higher.Transport.DialAsync(lower.Address, TestContext.Current.CancellationToken);
        await TransportTestHost.MetAsync(one, two);

        Task late = lower.Transport.DialAsync(higher.Address, TestContext.Current.CancellationToken);

        await early.WaitAsync(Deadline.Token);
        await Poll.UntilAsync(() => one.Events.MetCount > 1 && two.Events.MetCount > 1);
        Assert.Equal(["met", "parted", "met"], one.Events.Told.Select(told => told.What));
        Assert.Equal(["met", "parted", "met"], two.Events.Told.Select(told => told.What));
        Assert.False(late.IsCompleted);
    }

    [Fact]
    public async Task A_message_for_another_incarnation_is_dropped()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        await ConnectAsync(one, two);

        one.Transport.Send(new MemberId("two", 99), new TimeoutNow(new Term(1)));
        one.Transport.Send(two.Self, new TimeoutNow(new Term(2)));

        await Poll.UntilAsync("the second one is heard", () => two.Events.HeardCount == 1);
        Assert.Equal(new TimeoutNow(new Term(2)), two.Events.Told[^1].What);
    }

    [Fact]
    public async Task A_node_that_is_removed_from_the_peer_list_is_disconnected()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        await ConnectAsync(one, two);

        two.Transport.SetPeers([]);
        one.Transport.Send(two.Self, new TimeoutNow(new Term(1)));
        one.Transport.SetPeers([]);

        await Poll.UntilAsync(
            "they have parted", () => one.Transport.Find(two.Self.Node) is null && two.Transport.Find(one.Self.Node) is null);
        Assert.Equal("parted", one.Events.Told[^1].What);
        Assert.True(one.Log.Has("no longer a peer") && two.Log.Has("no longer a peer"));
    }

    /// <summary>Connects two nodes once. If both dialled, a second stream could replace the first one later.</summary>
    internal static async Task ConnectAsync(TransportTestHost one, TransportTestHost two)
    {
        (TransportTestHost lower, TransportTestHost higher) = ConnectionTieBreaker.IsLower(one.Address, two.Address) ? (one, two) : (two, one);
        lower.Transport.SetPeers([higher.Address]);
        await TransportTestHost.MetAsync(one, two);
        higher.Transport.SetPeers([lower.Address]);
    }

    internal static void Say(TransportTestHost from, TransportTestHost to, object message)
    {
        if (message is RaftMessage consensus)
            from.Transport.Send(to.Self, consensus);
        else
            from.Transport.Send(to.Self, (FormationMessage)message);
    }

    private static Task IntroduceBothAsync(TransportTestHost one, TransportTestHost two)
    {
        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);
        return TransportTestHost.MetAsync(one, two);
    }

    private static bool HasOneStream(TransportTestHost node) => node.Events.MetCount - node.Events.PartedCount == 1;

    private static bool HaveTheSame(TransportTestHost one, TransportTestHost two) =>
        one.Transport.Find(two.Self.Node) is not null && two.Transport.Find(one.Self.Node) is not null;
}
