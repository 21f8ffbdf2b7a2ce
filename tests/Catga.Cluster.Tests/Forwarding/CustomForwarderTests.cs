using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>A custom forwarder that uses <see cref="IForwardingProtocol"/> on both sides.</summary>
public sealed class CustomForwarderTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_command_whose_reply_is_lost_is_sent_again_and_runs_once()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        int lost = 0;

        CatgaResult<string> result = await SendAsync(nodes, async (_, message, cancellationToken) =>
        {
            ReadOnlyMemory<byte> reply = await ProtocolOf(nodes.Leader).ReceiveAsync(message, cancellationToken);
            return HasCommand(message) && lost++ == 0 ? throw new IOException("The stream was reset.") : reply;
        });

        Assert.Equal("ordered tea", result.Value);
        Assert.Equal(2, lost);
        Assert.Single(nodes.Leader.CallLog.Lines);
    }

    [Theory]
    [InlineData(true, ClusterErrorCodes.OutcomeUnknown)]
    [InlineData(false, ClusterErrorCodes.NoLeader)]
    public async Task The_outcome_is_certain_only_if_the_transport_returns_an_error(bool throws, string code)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);

        CatgaResult<string> result = await SendAsync(nodes, async (_, message, cancellationToken) =>
        {
            if (HasCommand(message))
                return throws ? throw new IOException("No route.") : CatgaError.Unavailable("No route.");
            return await ProtocolOf(nodes.Leader).ReceiveAsync(message, cancellationToken);
        });

        Assert.Equal(code, result.Error?.Code);
        Assert.Contains("No route.", result.Error!.Message);
    }

    [Fact]
    public async Task A_node_with_another_secret_receives_no_command()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);
        await using HttpNodeWithFakeRaft stranger = await HttpNodeWithFakeRaft.StartAsync(
            FreePortFinder.Endpoints(1)[0], builder => builder.Configuration["Cluster:Secret"] = "another secret of letters");
        bool hasSeenCommand = false;

        CatgaResult<string> result = await SendAsync(nodes, async (_, message, cancellationToken) =>
        {
            hasSeenCommand |= HasCommand(message);
            return await ProtocolOf(stranger).ReceiveAsync(message, cancellationToken);
        });

        Assert.False(hasSeenCommand);
        Assert.Equal(ClusterErrorCodes.NoLeader, result.Error?.Code);
        Assert.Contains("Cluster:Secret", result.Error!.Message);
        Assert.Single(stranger.Log.Lines, line => line.Contains("custom forwarder"));
    }

    [Fact]
    public async Task A_changed_repeated_or_malformed_message_is_rejected()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        IForwardingProtocol leader = ProtocolOf(nodes.Leader);
        List<ReadOnlyMemory<byte>> replies = [await leader.ReceiveAsync("nonsense"u8.ToArray(), TestToken)];

        CatgaResult<string> result = await SendAsync(nodes, async (_, message, cancellationToken) =>
        {
            if (!HasCommand(message))
                return await leader.ReceiveAsync(message, cancellationToken);
            byte[] changed = message.ToArray();
            changed[message.Span.IndexOf("tea"u8)] = (byte)'p';
            replies.Add(await leader.ReceiveAsync(changed, cancellationToken));
            ReadOnlyMemory<byte> reply = await leader.ReceiveAsync(message, cancellationToken);
            replies.Add(await leader.ReceiveAsync(message, cancellationToken));
            return reply;
        });

        Assert.Equal("ordered tea", result.Value);
        Assert.Equal([0, 0, 0], replies.Select(reply => reply.Length));
    }

    [Fact]
    public async Task A_tampered_reply_is_rejected()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(LeaderFollowerFixture.Impatient);

        CatgaResult<string> result = await SendAsync(nodes, async (_, message, cancellationToken) =>
        {
            byte[] reply = (await ProtocolOf(nodes.Leader).ReceiveAsync(message, cancellationToken)).ToArray();
            if (HasCommand(message))
                reply[reply.AsSpan().IndexOf("tea"u8)] = (byte)'p';
            return new ReadOnlyMemory<byte>(reply);
        });

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, result.Error?.Code);
    }

    private static bool HasCommand(ReadOnlyMemory<byte> message) => message.Span.IndexOf("tea"u8) >= 0;

    private static IForwardingProtocol ProtocolOf(HttpNodeWithFakeRaft node) => node.Services.GetRequiredService<IForwardingProtocol>();

    private static Task<CatgaResult<string>> SendAsync(LeaderFollowerFixture nodes, ForwardingCall transport) =>
        ProtocolOf(nodes.Follower)
            .SendAsync<PlaceOrder, string>(new("tea"), nodes.LeaderEndpoint, context: null, transport, TestToken)
            .InTimeAsync();
}
