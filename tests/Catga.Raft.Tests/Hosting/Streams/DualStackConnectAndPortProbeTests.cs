using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Catga.Raft.Hosting.Security;
using Catga.Raft.Hosting.Transport;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Raft.Tests.Hosting.Streams;

/// <summary>Windows reports a refused connection only after it has retried the connection request.</summary>
public sealed class DualStackConnectAndPortProbeTests
{
    // These addresses only select a response of the fake network. No packet is sent to them.
    private const string Remote = "192.0.2.1";
    private const string RemoteV6 = "2001:db8::1";

    public enum Answer
    {
        Accepts,
        Refuses,
        Silent,
        TimesOut,
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("::1")]
    [InlineData(RemoteV6)]
    public async Task A_node_reaches_an_IPv4_only_peer_whose_name_has_an_IPv6_address_first(string first)
    {
        await using TransportTestHost peer = await TransportTestHost.StartAsync("b");
        WindowsNetwork network = new((first, Answer.Refuses), ("127.0.0.1", Answer.Accepts));
        RaftTransportOptions options = new()
        {
            LocalEndpoint = peer.Address, Secret = TransportTestHost.Secret, ConnectTimeout = TimeSpan.FromSeconds(30),
        };
        using PeerConnector connector = new(
            options,
            new SharedSecret(TransportTestHost.Secret),
            new PeerCertificates(options.Tls, TimeProvider.System, NullLogger<RaftTransport>.Instance),
            network);

        using DialledConnection connection = await connector.ConnectAsync(new Uri($"http://localhost:{peer.Port}"), Token);

        Assert.True(connection.Stream.CanWrite);
        Assert.Equal([first, "127.0.0.1"], network.Attempts);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData(Remote)]
    public async Task A_probe_reports_the_first_refused_connection(string address)
    {
        WindowsNetwork network = new((address, Answer.Refuses));

        Task<bool?> probe = network.ProbeAsync("leader", 1, Token);

        Assert.True(probe.IsCompleted);
        Assert.False(await probe);
    }

    [Fact]
    public async Task A_closed_port_on_localhost_fails_without_a_wait()
    {
        WindowsNetwork network = new(("::1", Answer.Refuses), ("127.0.0.1", Answer.Refuses));

        Task<Socket> connecting = network.ConnectAsync(new DnsEndPoint("localhost", 1), Token);

        Assert.True(connecting.IsCompleted);
        SocketException failure = await Assert.ThrowsAsync<SocketException>(() => connecting);
        Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);
    }

    [Fact]
    public async Task A_timeout_of_one_address_does_not_count_as_a_refused_connection()
    {
        WindowsNetwork network = new((RemoteV6, Answer.TimesOut), (Remote, Answer.Refuses));

        Assert.Null(await network.ProbeAsync("leader", 1, Token));
    }

    [Fact]
    public async Task A_probe_has_no_result_while_one_address_is_silent()
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        WindowsNetwork network = new((Remote, Answer.Refuses), (RemoteV6, Answer.Silent), ("192.0.2.2", Answer.Refuses));
        Task<bool?> probe = network.ProbeAsync("leader", 1, limit.Token);
        await Poll.UntilAsync(() => network.Attempts.Count == 3);

        await limit.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => probe);
    }

    [Fact]
    public async Task Connection_attempts_alternate_between_address_families()
    {
        WindowsNetwork network = new((RemoteV6, Answer.Refuses), ("2001:db8::2", Answer.Refuses), (Remote, Answer.Refuses));

        await network.ProbeAsync("leader", 1, Token);

        Assert.Equal([RemoteV6, Remote, "2001:db8::2"], network.Attempts);
    }

    [Fact]
    public async Task A_probe_tells_an_open_port_from_a_closed_one_on_this_system()
    {
        using Socket server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        int port = ((IPEndPoint)server.LocalEndPoint!).Port;

        bool? before = await FailFastTcpConnector.Default.ProbeAsync("127.0.0.1", port, Token);
        server.Listen();
        bool? after = await FailFastTcpConnector.Default.ProbeAsync("127.0.0.1", port, Token);

        // macOS does not answer for a port that is bound but not listening.
        Assert.Equal(OperatingSystem.IsMacOS() ? null : false, before);
        Assert.True(after);
    }

    /// <summary>With retransmissions, a refused connection takes longer than any timeout.</summary>
    private sealed class WindowsNetwork(params (string Address, Answer Answer)[] addresses) : FailFastTcpConnector(TimeProvider.System)
    {
        public ConcurrentQueue<string> Attempts { get; } = new();

        protected override Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken) =>
            Task.FromResult<IPAddress[]>([.. addresses.Select(each => IPAddress.Parse(each.Address))]);

        protected override async Task<Socket> AttemptAsync(
            IPEndPoint address, bool retransmits, CancellationToken cancellationToken)
        {
            Attempts.Enqueue(address.Address.ToString());
            Answer answer = addresses.Single(each => each.Address == address.Address.ToString()).Answer;
            if (answer == Answer.Accepts)
                return await base.AttemptAsync(address, retransmits, cancellationToken);

            if (answer == Answer.Silent || (answer == Answer.Refuses && retransmits))
                await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
            throw new SocketException((int)(answer == Answer.Refuses ? SocketError.ConnectionRefused : SocketError.TimedOut));
        }
    }
}
