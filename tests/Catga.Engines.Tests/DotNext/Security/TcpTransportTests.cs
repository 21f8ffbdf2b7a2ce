using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Engines.Tests.Harness;
using Catga.TestKit.Engines;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Engines.Tests.DotNext.Security;

[Trait("Kind", "Elections")]
public sealed class TcpTransportTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_port_on_all_addresses_is_refused_without_client_certificates(bool hasServerTls)
    {
        await using ManuallyStartedTestCluster nodes = new();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => nodes.StartAsync(
            0, members: 0, builder => Register(builder, IPAddress.Any, hasServerTls ? new SslOptions() : null).UseDotNextCluster()));

        Assert.Contains("allowUnauthenticatedTcp", refusal.Message);
    }

    // The tests never start these clusters, so no port opens to other machines.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_port_on_all_addresses_is_accepted_with_client_certificates_or_an_explicit_choice(bool isChosen)
    {
        await using ManuallyStartedTestCluster nodes = new();
        SslOptions? tls = isChosen ? null : new() { ServerOptions = { ClientCertificateRequired = true } };

        WebApplication node = await nodes.StartAsync(
            0, members: 0, builder => Register(builder, IPAddress.Any, tls).UseDotNextCluster(isChosen));

        Assert.StartsWith("127.0.0.1:", ManuallyStartedTestCluster.CoordinatorOf(node).NodeId);
    }

    [Fact]
    public async Task Allowed_networks_are_refused_if_the_port_accepts_anyone()
    {
        await using ManuallyStartedTestCluster nodes = new();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => nodes.StartAsync(
            0, members: 0, static builder =>
            {
                builder.Configuration["Cluster:AllowedNetworks:0"] = "127.0.0.0/8";
                Register(builder, IPAddress.Any, tls: null).UseDotNextCluster(allowUnauthenticatedTcp: true);
            }));

        Assert.Contains("CATGA7944: The engine does not support Cluster:AllowedNetworks", refusal.Message);
    }

    [Fact]
    public async Task Startup_names_the_metadata_for_the_HTTP_address()
    {
        await using ManuallyStartedTestCluster nodes = new();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => nodes.StartAsync(
            0, members: 0, static builder =>
            {
                builder.Configuration["urls"] = "node0";
                Register(builder, IPAddress.Loopback, tls: null).UseDotNextCluster();
            }));

        Assert.Contains("catga-endpoint", refusal.Message);
    }

    [Fact]
    public async Task A_cluster_that_was_started_before_the_host_gives_Catga_its_leader()
    {
        await using ManuallyStartedTestCluster nodes = new();
        RaftCluster.TcpConfiguration configuration = Configure(nodes.Endpoints[0], IPAddress.Loopback, tls: null);
        await using RaftCluster cluster = new(configuration) { AuditTrail = new ConsensusOnlyState() };
        await cluster.StartAsync(TestContext.Current.CancellationToken);

        WebApplication node = await nodes.StartAsync(0, members: 0, builder =>
            builder.Services.AddSingleton(configuration).AddSingleton(cluster).UseDotNextCluster().AddCatgaCluster());

        await nodes.WaitForLeaderAsync();
        Assert.Equal(cluster.AuditTrail.Term, ManuallyStartedTestCluster.CoordinatorOf(node).Status.Term);
        await nodes.StopAsync(node);
    }

    [Fact]
    public async Task Nodes_elect_a_leader_with_mutual_TLS()
    {
        await using ManuallyStartedTestCluster nodes = new();
        using TestCertificateAuthority authority = new(nodes.Folder);
        (string file, string key) = authority.Issue("node");
        using X509Certificate2 certificate = X509Certificate2.CreateFromPemFile(file, key);
        RemoteCertificateValidationCallback isNode = (_, shown, _, _) => shown?.GetCertHashString() == certificate.Thumbprint;
        SslOptions tls = new()
        {
            ServerOptions =
            {
                ServerCertificate = certificate, ClientCertificateRequired = true, RemoteCertificateValidationCallback = isNode,
            },
            ClientOptions = { TargetHost = "node", ClientCertificates = [certificate], RemoteCertificateValidationCallback = isNode },
        };
        ApplicationOwnedDotNextTcpCluster cluster = new(nodes.Folder, tls);

        WebApplication[] all = await nodes.StartAllAsync(2, builder => cluster.Register(builder.Services.AddCatgaCluster()));

        await Poll.UntilAsync("both nodes know the leader's HTTP address", () =>
            all.All(node => nodes.Endpoints.Contains(ManuallyStartedTestCluster.CoordinatorOf(node).LeaderEndpoint)));
    }

    private static RaftCluster.TcpConfiguration Configure(string endpoint, IPAddress listening, SslOptions? tls)
    {
        int port = FreePorts.Choose(1)[0];
        return new(new IPEndPoint(listening, port))
        {
            PublicEndPoint = new IPEndPoint(IPAddress.Loopback, port),
            ConfigurationStorage = null,
            SslOptions = tls,
            Metadata = { ["catga-endpoint"] = endpoint },
        };
    }

    private static IServiceCollection Register(WebApplicationBuilder builder, IPAddress listening, SslOptions? tls)
    {
        RaftCluster.TcpConfiguration node = Configure(builder.Configuration["urls"]!, listening, tls);
        return builder.Services.AddCatgaCluster().AddSingleton(node)
            .AddSingleton(_ => new RaftCluster(node) { AuditTrail = new ConsensusOnlyState() });
    }
}
