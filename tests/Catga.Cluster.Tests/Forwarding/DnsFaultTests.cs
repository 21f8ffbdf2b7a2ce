using System.Net;
using System.Net.Sockets;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting.Transport;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>Real sockets, with a resolver and a clock that the test controls. No DNS query is sent.</summary>
public sealed class DnsFaultTests
{
    private const string Name = "leader.test";

    private readonly FakeTimeProvider _clock = new();
    private readonly string _address = FreePortFinder.Endpoints(1)[0];
    private readonly Resolver _dns;

    public DnsFaultTests() => _dns = new Resolver(_clock);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static Task<IPAddress[]> Silence => new TaskCompletionSource<IPAddress[]>().Task;

    private static Task<IPAddress[]> Failure => Task.FromException<IPAddress[]>(new SocketException((int)SocketError.TryAgain));

    private Uri Endpoint => new($"http://{Name}:{new Uri(_address).Port}");

    [Fact]
    public async Task A_late_answer_serves_the_next_attempts_for_a_short_time_but_no_probe()
    {
        TaskCompletionSource<IPAddress[]> late = new();
        _dns.Answer = late.Task;
        await Assert.ThrowsAsync<SocketException>(() => _dns.LookUpAsync(Name, new CancellationToken(canceled: true)));
        _dns.Answer = Failure;
        Task<IPAddress[]> joined = _dns.LookUpAsync(Name, Token);

        late.SetResult([IPAddress.Loopback]);

        Assert.Single(await joined);
        Assert.Single(await _dns.LookUpAsync(Name, Token));
        Assert.Null(await _dns.ProbeAsync(Name, Endpoint.Port, Token));
        _clock.Advance(DnsLookups.LateAnswerLifetime);
        await Assert.ThrowsAsync<SocketException>(() => _dns.LookUpAsync(Name, Token));
    }

    [Theory]
    [InlineData(true, $"The DNS lookup of {Name} got no answer")]
    [InlineData(false, "did not respond in time")]
    public async Task A_connect_timeout_names_DNS_only_if_DNS_is_silent(bool isSilent, string reason)
    {
        _dns.Answer = isSilent ? Silence : Task.FromResult<IPAddress[]>([IPAddress.None]);
        NodeConnector connector = new(_dns, verifier: null!, _clock);
        using SocketsHttpHandler handler = new() { UseProxy = false, ConnectCallback = connector.OpenStreamAsync, ConnectTimeout = TimeSpan.FromMilliseconds(1) };
        using HttpClient http = new(handler);

        NodeFailure? failure = await new NodeConnection($"http://{Name}", http, new RequestSigner(HttpNodeWithFakeRaft.Secret), null).PingAsync(Token);

        Assert.Contains(reason, failure?.Reason);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_is_reached_at_its_last_address_if_DNS_is_silent_or_fails(bool isSilent)
    {
        await using HttpNodeWithFakeRaft node = await StartAsync(Name, HttpNodeWithFakeRaft.Secret);
        NodeConnector connector = CreateConnector(node);
        await GetAsync(connector);
        _dns.Answer = isSilent ? Silence : Failure;

        Task<HttpStatusCode> request = GetAsync(connector);
        if (isSilent)
            await Poll.AdvanceUntilAsync(_clock.Advance, NodeConnector.HeadStart, () => request.IsCompleted);

        Assert.Equal(HttpStatusCode.NotFound, await request);
    }

    [Fact]
    public async Task A_node_is_reached_at_the_address_from_which_it_has_called_if_DNS_is_stale()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync(Name, HttpNodeWithFakeRaft.Secret);
        NodeConnector connector = CreateConnector(node);
        _dns.Answer = Task.FromResult<IPAddress[]>([IPAddress.IPv6Loopback]);

        connector.RememberCaller(Endpoint, IPAddress.Loopback.MapToIPv6());

        Assert.Equal(HttpStatusCode.NotFound, await GetAsync(connector));
    }

    [Theory]
    [InlineData("follower.test", HttpNodeWithFakeRaft.Secret)]
    [InlineData(Name, "the secret of another cluster")]
    public async Task No_request_goes_to_a_remembered_address_that_another_node_has_taken(string name, string secret)
    {
        await using HttpNodeWithFakeRaft other = await StartAsync(name, secret);
        NodeConnector connector = CreateConnector(other);
        connector.RememberCaller(Endpoint, IPAddress.Loopback);
        _dns.Answer = Failure;

        HttpRequestException failure = await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(connector));

        Assert.Contains($"The DNS lookup of {Name} failed", failure.Message);
    }

    private Task<HttpNodeWithFakeRaft> StartAsync(string name, string secret) => HttpNodeWithFakeRaft.StartAsync(_address, builder =>
    {
        builder.Configuration["Cluster:LocalNodeEndpoint"] = $"http://{name}:{Endpoint.Port}";
        builder.Configuration["Cluster:Secret"] = secret;
    });

    private NodeConnector CreateConnector(HttpNodeWithFakeRaft node) => new(
        _dns, new NodeAddressVerifier(new RequestSigner(HttpNodeWithFakeRaft.Secret), node.Services.GetRequiredService<PeerCertificates>()), _clock);

    private async Task<HttpStatusCode> GetAsync(NodeConnector connector)
    {
        using SocketsHttpHandler handler = new() { UseProxy = false, ConnectCallback = connector.OpenStreamAsync };
        using HttpClient http = new(handler);
        using HttpResponseMessage response = await http.GetAsync(Endpoint, Token);
        return response.StatusCode;
    }

    private sealed class Resolver(TimeProvider clock) : FailFastTcpConnector(clock)
    {
        public Task<IPAddress[]> Answer { get; set; } = Task.FromResult<IPAddress[]>([IPAddress.Loopback]);

        protected override Task<IPAddress[]> QueryAsync(string host) => Answer;

        protected override Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken) => Answer;

        // The other addresses only select silence or a failure. No packet is sent to them.
        protected override Task<Socket> AttemptAsync(IPEndPoint address, bool retransmits, CancellationToken cancellationToken) =>
            address.Address.Equals(IPAddress.Loopback) ? base.AttemptAsync(address, retransmits, cancellationToken)
            : address.Address.Equals(IPAddress.None) ? new TaskCompletionSource<Socket>().Task.WaitAsync(cancellationToken)
            : Task.FromException<Socket>(new SocketException((int)SocketError.HostUnreachable));
    }
}
