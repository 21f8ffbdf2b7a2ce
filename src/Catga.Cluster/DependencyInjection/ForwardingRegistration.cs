using System.Net;
using Catga.Cluster.Commands;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Leadership;
using Catga.Cluster.Receiving;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Transport;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the classes that send commands to the leader and run them there.</summary>
internal static class ForwardingRegistration
{
    // Certificates are only exchanged when a connection opens, so this is how long replaced ones stay in use.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    public static IServiceCollection AddForwarding(this IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(CommandEndpoint)))
            return services;

        services.AddHttpContextAccessor();
        services.AddHttpClient(ForwardingOptions.HttpClientName)
            .ConfigurePrimaryHttpMessageHandler(CreateHandler)

            // Applications can give all clients handlers, for example for retries. Here they would delay a failover.
            .ConfigureAdditionalHttpMessageHandlers(static (handlers, _) => handlers.Clear())
            .SetHandlerLifetime(Timeout.InfiniteTimeSpan)
            .RemoveAllLoggers();
        services.TryAddSingleton<ClusterSecret>();
        services.TryAddSingleton(static provider => new PeerProof(
            provider.GetRequiredService<ClusterSecret>().Value,
            Tls(provider).ValidateClient,
            provider.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton(static provider => new PeerCertificates(
            Tls(provider),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<PeerCertificates>>()));
        services.TryAddSingleton<RefusedCertificates>();
        services.TryAddSingleton(CreateQueue);
        services.TryAddSingleton<CommandPosts>();
        services.TryAddSingleton<ForwardedExceptions>();
        services.TryAddSingleton<CommandSerializer>();
        services.TryAddSingleton<CommandSender>();
        if (services.FirstOrDefault(static each => each.ImplementationType == typeof(LocalCommandReceiver)) is { } own)
            services.Remove(own);
        services.TryAddSingleton<ICommandReceiver, CommandReceiver>();
        services.TryAddSingleton<IEventForwarder, CommandReceiver>();
        services.TryAddSingleton<NodeSender>();
        services.TryAddSingleton<IClusterForwarder, HttpClusterForwarder>();
        services.TryAddSingleton<FailedCallers>();
        services.TryAddSingleton<ForwardedCommandRunner>();
        services.TryAddSingleton<CommandEndpoint>();
        services.AddSingleton<IStartupFilter>(static provider => provider.GetRequiredService<CommandEndpoint>());
        return services;
    }

    /// <summary>Checks the networks of callers before the endpoints that are registered so far.</summary>
    public static void AddNetworkGuard(this IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(NetworkGuard)))
            return;

        services.AddSingleton<NetworkGuard>();
        services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter>(
            static provider => provider.GetRequiredService<NetworkGuard>()));
    }

    private static RaftClusterConfiguration Settings(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;

    private static PeerTlsOptions Tls(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<RaftHostOptions>>().Value.Tls;

    // Requests between nodes must not use a proxy, and they need no cookies.
    private static SocketsHttpHandler CreateHandler(IServiceProvider provider)
    {
        SocketsHttpHandler handler = new()
        {
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectTimeout = ConnectTimeout,
            PooledConnectionLifetime = ConnectionLifetime,
            UseCookies = false,
            UseProxy = false,
        };
        provider.GetRequiredService<PeerCertificates>().ApplyTo(handler.SslOptions);
        return handler;
    }

    private static LeaderQueue CreateQueue(IServiceProvider provider)
    {
        RaftClusterConfiguration settings = Settings(provider);
        return new LeaderQueue(
            provider.GetRequiredService<IClusterCoordinator>(),
            settings.Forwarding.MaxWaitingForLeader,
            provider.GetRequiredService<TimeProvider>());
    }
}
