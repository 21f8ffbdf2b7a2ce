using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Listeners;
using Catga.Cluster.Telemetry;
using Catga.Startup;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DotNext;

/// <summary>Registers DotNext for leader election, instead of embedded Raft.</summary>
public static class DotNextRegistrationExtensions
{
    /// <summary>
    /// Creates a DotNext cluster from the <c>Cluster</c> configuration section and uses it for leader election.
    /// </summary>
    /// <remarks>
    /// Call this method before or after <c>AddCatgaCluster</c>. Locks require a log on disk, so set
    /// <c>Cluster:PersistentStatePath</c> to use them. <c>Cluster:NodeId</c> has no effect, because DotNext uses a
    /// node's address as its name. If you register DotNext's <see cref="IStateMachine"/>, the log applies its entries
    /// to it.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddDotNextEngine(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        ServiceDescriptor[] before = [.. services];
        services.AddEngine(allowUnauthenticatedTcp: false);
        services.ConfigureLocalNode(static _ => { });
        DotNextServiceProvider.AddTo(services);
        SharedStop.AddTo(services);
        services.AddOptions<HttpClusterMemberConfiguration>()
            .Configure<IOptions<RaftClusterConfiguration>>(
                static (node, cluster) => DotNextClusterSetup.Apply(cluster.Value, node));
        services.AddSingleton(static provider =>
            DotNextClusterSetup.CreateLog(SettingsOf(provider), provider.GetService<IStateMachine>()));
        services.AddSingleton(static provider => DotNextClusterSetup.CreateMemberStorage(SettingsOf(provider)));
        services.AddSingleton<DotNextClusterSetup>();
        services.AddEndpointOfNodes<DotNextClusterSetup>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, ListeningStartupFilter>());
        services.AddHostedService<ListeningCheck>();
        services.AddHostedService<JoinRequester>();
        services.AddHostedService(static provider => new StateSizeGauge(
            provider.GetRequiredService<IClusterEngine>(), _ => DotNextFolder.Open(SettingsOf(provider))));

        // If a test replaces the engine, DotNext must not start. Nothing resolves its other services then.
        Type[] starting = [typeof(IHostedService), typeof(IStartupFilter), typeof(IStartupCheck)];
        return services.AddSingleton(
            new EngineParts([.. services.Except(before).Where(service => starting.Contains(service.ServiceType))]));
    }

    /// <summary>Uses the application's existing DotNext cluster for leader election.</summary>
    /// <remarks>
    /// <para>
    /// Call this method before or after <c>AddCatgaCluster</c>. Catga uses DotNext's address and election timeout. Only
    /// the secret is required in the <c>Cluster</c> section.
    /// </para>
    /// <para>
    /// For TCP, register the <c>RaftCluster</c> and its <c>RaftCluster.TcpConfiguration</c> as singletons, and set the
    /// metadata <c>catga-endpoint</c> to the address of the node's HTTP server. Unless the TCP port is on a loopback
    /// address, it must require client certificates.
    /// </para>
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection UseDotNextCluster(this IServiceCollection services) =>
        services.UseDotNextCluster(allowUnauthenticatedTcp: false);

    /// <inheritdoc cref="UseDotNextCluster(IServiceCollection)"/>
    /// <param name="services">The service collection.</param>
    /// <param name="allowUnauthenticatedTcp">
    /// Whether DotNext's TCP port may accept callers from other machines without a client certificate. Any such caller
    /// can control the cluster, because <c>Cluster:Secret</c> does not apply to that port.
    /// </param>
    public static IServiceCollection UseDotNextCluster(this IServiceCollection services, bool allowUnauthenticatedTcp)
    {
        services.AddEngine(allowUnauthenticatedTcp);
        services.AddOptions<HttpClusterMemberConfiguration>().Validate<IServiceProvider>(
            static (node, provider) => node.PublicEndPoint is not null || !UsesHttp(provider),
            "DotNext's setting publicEndPoint is missing. Set it to the address at which the other nodes reach this "
            + "one, such as http://node0:5000, in the section that you pass to JoinCluster.");
        services.AddOptions<RaftClusterConfiguration>().PostConfigure<IServiceProvider>(CopySettings);
        return services;
    }

    private static void AddEngine(this IServiceCollection services, bool allowUnauthenticatedTcp)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddClusterEngine<DotNextEngine>();
        services.AddHostedService<EngineLifetime>();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, DotNextSetupCheck>());
        services.AddSingleton<IDotNextTransport>(provider => UsesHttp(provider)
            ? ActivatorUtilities.CreateInstance<HttpTransport>(provider)
            : new TcpTransport(
                TcpTransport.FindCluster(provider),
                TcpTransport.FindConfiguration(provider),
                ActivatorUtilities.CreateInstance<ListeningCheck>(provider),
                allowUnauthenticatedTcp));

        // The first filter runs first, so no request reaches the endpoint of DotNext without a signature.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter>(static provider => UsesHttp(provider)
            ? ActivatorUtilities.CreateInstance<PeerGuard>(provider)
            : ActivatorUtilities.CreateInstance<ListeningStartupFilter>(provider)));
        services.AddPeerClient();
    }

    // The application can register its cluster after the engine, so the transport is chosen when services are resolved.
    private static bool UsesHttp(IServiceProvider provider) =>
        provider.GetService<IServiceProviderIsService>()?.IsService(typeof(IRaftHttpCluster)) != false;

    private static void CopySettings(RaftClusterConfiguration cluster, IServiceProvider provider)
    {
        int electionTimeout;
        if (UsesHttp(provider))
        {
            HttpClusterMemberConfiguration node =
                provider.GetRequiredService<IOptions<HttpClusterMemberConfiguration>>().Value;
            cluster.LocalNodeEndpoint = Endpoints.Format(node.PublicEndPoint!);
            electionTimeout = node.LowerElectionTimeout;
        }
        else
        {
            RaftCluster.TcpConfiguration node = TcpTransport.FindConfiguration(provider);
            cluster.LocalNodeEndpoint = TcpTransport.ReadEndpoint(node);
            electionTimeout = node.LowerElectionTimeout;
        }

        cluster.ElectionTimeout = TimeSpan.FromMilliseconds(electionTimeout);
        cluster.HeartbeatInterval = cluster.ElectionTimeout / 3;
    }

    private static RaftClusterConfiguration SettingsOf(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
}
