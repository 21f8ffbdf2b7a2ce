using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Listeners;
using Catga.Cluster.Telemetry;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Transport;
using Catga.Startup;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Microsoft.AspNetCore.Connections;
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
    /// node's address as its name.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddDotNextEngine(this IServiceCollection services)
    {
        services.AddEngine();
        services.ConfigureLocalNode(static _ => { });
        WarningThrottlingLoggerFactory.AddTo(services);
        services.AddOptions<HttpClusterMemberConfiguration>()
            .Configure<IOptions<RaftClusterConfiguration>>(
                (node, cluster) => DotNextClusterSetup.Apply(cluster.Value, node));
        services.AddSingleton(static provider => DotNextClusterSetup.CreateLog(SettingsOf(provider)));
        services.AddSingleton(static provider => DotNextClusterSetup.CreateMemberStorage(SettingsOf(provider)));
        services.AddSingleton(static provider => new DotNextClusterSetup(
            SettingsOf(provider),
            provider.GetRequiredService<IClusterConfigurationStorage<UriEndPoint>>(),
            provider.GetService<RuntimeWarnings>()));
        services.AddEndpointOfNodes<DotNextClusterSetup>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, ListeningStartupFilter>());
        services.AddHostedService<ListeningCheck>();
        services.AddHostedService(static provider => new StateSizeGauge(
            provider.GetRequiredService<IClusterEngine>(), _ => DotNextClusterSetup.FolderOf(SettingsOf(provider))));
        return services;
    }

    /// <summary>Uses the application's existing DotNext cluster for leader election.</summary>
    /// <remarks>
    /// Call this method before or after <c>AddCatgaCluster</c>. Catga uses DotNext's address and election timeout. Only
    /// the secret is required in the <c>Cluster</c> section.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection UseDotNextCluster(this IServiceCollection services)
    {
        services.AddEngine();
        services.AddOptions<RaftClusterConfiguration>().PostConfigure<IOptions<HttpClusterMemberConfiguration>>(
            static (cluster, node) =>
            {
                cluster.LocalNodeEndpoint = node.Value.PublicEndPoint is { } address ? Endpoints.Format(address) : "";
                cluster.ElectionTimeout = TimeSpan.FromMilliseconds(node.Value.LowerElectionTimeout);
                cluster.HeartbeatInterval = cluster.ElectionTimeout / 3;
            });
        return services;
    }

    private static void AddEngine(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddClusterEngine<DotNextEngine>();
        services.AddHostedService<EngineLifetime>();
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton<PeerSignatureService>();
        services.AddCampaignGate();

        // The first filter runs first, so no request reaches the endpoint of DotNext without a signature.
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, PeerGuard>());
        services.AddHttpClient(PeerSigner.ClientName)
            .UseSocketsHttpHandler(static (handler, provider) => handler.ConnectTimeout = TimeSpan.FromMilliseconds(
                provider.GetRequiredService<IOptions<HttpClusterMemberConfiguration>>().Value.LowerElectionTimeout))
            .UseSocketsHttpHandler(static (handler, provider) =>
                handler.ConnectCallback ??= provider.GetRequiredService<NodeConnector>().OpenStreamAsync)
            .AddHttpMessageHandler(
                static provider => new PeerSigner(provider.GetRequiredService<PeerSignatureService>()))
            .AddHttpMessageHandler(static provider => new PreVoteDelayHandler(
                provider.GetRequiredService<CampaignGate>(),
                provider.GetRequiredService<IOptions<HttpClusterMemberConfiguration>>().Value))
            .AddHttpMessageHandler(static () => new Http2FallbackHandler())
            .SetHandlerLifetime(Timeout.InfiniteTimeSpan)
            .RemoveAllLoggers();
    }

    private static RaftClusterConfiguration SettingsOf(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
}
