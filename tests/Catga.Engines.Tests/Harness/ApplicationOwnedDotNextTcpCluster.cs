using System.Collections.Concurrent;
using System.Net;
using Catga.Cluster.DotNext;
using Catga.TestKit.Network;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using DotNext.Net.Security;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Engines.Tests.Harness;

/// <summary>An application's own DotNext cluster over TCP, with one port for each node in <c>Cluster:Members</c>.</summary>
internal sealed class ApplicationOwnedDotNextTcpCluster(string folder, SslOptions? tls = null)
{
    private readonly ConcurrentDictionary<string, IPEndPoint> _addresses = new(StringComparer.Ordinal);

    /// <summary>Returns the TCP address of the node with this HTTP server.</summary>
    public IPEndPoint AddressOf(string endpoint) =>
        _addresses.GetOrAdd(endpoint, static _ => new IPEndPoint(IPAddress.Loopback, FreePorts.Choose(1)[0]));

    public void Register(IServiceCollection services)
    {
        services.AddSingleton(provider => Configure(provider.GetRequiredService<IConfiguration>()));
        services.AddSingleton(provider => new WriteAheadLog(
            new() { Location = Directory.CreateDirectory(Path.Combine(folder, $"{PortOf(provider)}")).FullName },
            IStateMachine.CreateNoOp(1_000_000)));
        services.AddSingleton(provider => new RaftCluster(provider.GetRequiredService<RaftCluster.TcpConfiguration>())
        {
            AuditTrail = provider.GetRequiredService<WriteAheadLog>(),
        });
        services.AddHostedService<ClusterLifetime>();
        services.UseDotNextCluster();
    }

    private static int PortOf(IServiceProvider provider) =>
        ((IPEndPoint)provider.GetRequiredService<RaftCluster.TcpConfiguration>().PublicEndPoint).Port;

    private RaftCluster.TcpConfiguration Configure(IConfiguration settings)
    {
        string endpoint = settings["Cluster:LocalNodeEndpoint"]!;
        RaftCluster.TcpConfiguration node = new(AddressOf(endpoint))
        {
            ConfigurationStorage = null,
            ColdStart = false,
            LowerElectionTimeout = 1000,
            UpperElectionTimeout = 2000,
            SslOptions = tls,
            Metadata = { ["catga-endpoint"] = endpoint },
        };
        InMemoryClusterConfigurationStorage<EndPoint>.Builder members =
            ((InMemoryClusterConfigurationStorage<EndPoint>)node.ConfigurationStorage!).CreateInitialConfigurationBuilder();
        members.UnionWith(settings.GetSection("Cluster:Members").GetChildren().Select(member => AddressOf(member.Value!)));
        members.Build();
        return node;
    }

    private sealed class ClusterLifetime(RaftCluster cluster) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => cluster.StartAsync(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => cluster.StopAsync(cancellationToken);
    }
}
