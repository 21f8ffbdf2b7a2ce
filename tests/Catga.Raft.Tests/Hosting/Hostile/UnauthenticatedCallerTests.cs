using Catga.Raft.Hosting.Transport;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Hostile;

/// <summary>A caller that is not a peer is rejected and learns nothing.</summary>
public sealed class UnauthenticatedCallerTests
{
    private const int GreetingBytes = sizeof(int) + HandshakePreamble.Bytes;

    [Fact]
    public async Task A_node_with_another_secret_cannot_connect_and_both_sides_log_why()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", new TransportTestHostSettings { Secret = "quite another secret" });

        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);

        await Poll.UntilAsync("both say why", () => one.Log.Has("Cluster:Secret") && two.Log.Has("Cluster:Secret"));
        Assert.Equal((0, 0), (one.Events.MetCount, two.Events.MetCount));
    }

    [Theory]
    [InlineData("")]
    [InlineData("another secret of letters")]
    public async Task A_caller_that_does_not_know_the_secret_gets_no_stream(string secret)
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");

        await using RawPeerClient stranger = await RawPeerClient.AskAsync(one, secret: secret);

        Assert.StartsWith("HTTP/1.1 403 ", stranger.Answer, StringComparison.Ordinal);
        Assert.True(one.Log.Has("did not prove that it knows the secret"));
    }

    [Fact]
    public async Task Unauthenticated_callers_do_not_lock_out_a_node_with_the_same_address()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", new TransportTestHostSettings
        {
            Adjust = options => options with { FailedAuthenticationBurst = 3 },
        });
        for (int guess = 0; guess < 10; guess++)
            await using (await RawPeerClient.AskAsync(one, secret: $"guess {guess}"))
            {
            }

        await using RawPeerClient node = await RawPeerClient.MeetAsync(one, "node");

        Assert.NotNull(node.Opened);
    }

    [Fact]
    public async Task A_replayed_upgrade_request_gets_only_a_nonce()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using RawPeerClient stranger = await RawPeerClient.AskAsync(one);
        HandshakeChannel wire = new(stranger.Stream);

        await wire.WriteAsync(HandshakePreamble.Draw(2, 2).Encode(), TestContext.Current.CancellationToken);
        await wire.WriteAsync(new byte[200], TestContext.Current.CancellationToken);
        int heard = await stranger.ReadToEndAsync();

        Assert.Equal(GreetingBytes, heard);
        await Poll.UntilAsync("the log says why", () => one.Log.Has("its authentication failed"));
    }

    [Fact]
    public async Task A_recorded_handshake_cannot_be_replayed()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");
        await using RawPeerClient good = await RawPeerClient.MeetAsync(one, "good");
        await good.SayAsync(new TimeoutNow(new Term(1)));
        await Poll.UntilAsync("the good peer is heard", () => one.Events.HeardCount == 1);

        await using RawPeerClient replayer = await RawPeerClient.AskAsync(one);
        await replayer.WriteAsync(good.Written);
        int heard = await replayer.ReadToEndAsync();

        Assert.Equal(GreetingBytes, heard);
        Assert.Equal((1, 1), (one.Events.MetCount, one.Events.HeardCount));
        await Poll.UntilAsync("the log says why", () => one.Log.Has("its authentication failed"));
    }

    [Theory]
    [InlineData("GET /.catga/raft HTTP/1.1\r\nHost: x\r\n\r\n")]
    [InlineData("POST /.catga/raft HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: catga-raft\r\nContent-Length: 0\r\n\r\n")]
    [InlineData("GET /.catga/raft HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")]
    [InlineData("GET /.catga/raft HTTP/1.1\r\nHost: x\r\nConnection: close\r\nUpgrade: catga-raft\r\n\r\n")]
    public async Task Any_other_request_gets_403_with_an_empty_body(string request)
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one");

        await using RawPeerClient stranger = await RawPeerClient.AskAsync(one, request: request);

        Assert.StartsWith("HTTP/1.1 403 ", stranger.Answer, StringComparison.Ordinal);
        Assert.Contains("Content-Length: 0", stranger.Answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_caller_is_temporarily_blocked_after_repeated_authentication_failures()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", new TransportTestHostSettings
        {
            Adjust = options => options with { FailedAuthenticationBurst = 3 },
        });

        List<string> answers = [];
        for (int guess = 0; guess < 5; guess++)
        {
            int failed = one.Log.Count("its authentication failed");
            await using RawPeerClient stranger = await RawPeerClient.AskAsync(one);
            answers.Add(stranger.Answer[..12]);
            if (stranger.IsUpgraded)
            {
                await stranger.WriteAsync(new byte[GreetingBytes]);
                await stranger.ReadToEndAsync();
            }
        }

        Assert.Equal("HTTP/1.1 101", answers[0]);
        Assert.Equal("HTTP/1.1 403", answers[^1]);
    }

    [Fact]
    public async Task Stalled_handshakes_time_out_and_do_not_block_other_peers()
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", new TransportTestHostSettings
        {
            Adjust = options => options with { HandshakeTimeout = TimeSpan.FromSeconds(2) },
        });
        List<RawPeerClient> idle = [];
        for (int count = 0; count < 100; count++)
            idle.Add(await RawPeerClient.AskAsync(one));

        await using RawPeerClient good = await RawPeerClient.MeetAsync(one, "good");

        Assert.All(idle, peer => Assert.True(peer.IsUpgraded));
        foreach (RawPeerClient peer in idle)
        {
            Assert.Equal(0, await peer.ReadToEndAsync());
            await peer.DisposeAsync();
        }
    }
}
