using System.Net;
using Catga.AspNetCore;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Custom;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Forwarding.Values;
using Catga.Cluster.Leadership;
using Catga.Cluster.Receiving;
using Catga.Cluster.SingletonTasks;
using Catga.Execution;
using Catga.Inbox;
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
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(5);

    public static IServiceCollection AddForwarding(this IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(CommandEndpoint)))
            return services;

        services.AddHttpContextAccessor();
        services.TryAddSingleton<IRequestUser, RequestUser>();
        services.AddHttpClient(ForwardingOptions.HttpClientName)
            .ConfigurePrimaryHttpMessageHandler(CreateHandler)

            // Remove handlers that the application adds to all clients, such as retries, which would delay a failover.
            .ConfigureAdditionalHttpMessageHandlers(static (handlers, _) => handlers.Clear())
            .SetHandlerLifetime(Timeout.InfiniteTimeSpan)
            .RemoveAllLoggers();
        services.TryAddSingleton<ClusterSecret>();
        services.TryAddSingleton(static provider => new RequestSigner(
            provider.GetRequiredService<ClusterSecret>().Value,
            Tls(provider).ValidateClient,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ClusterSecret>().Secondary));
        services.TryAddSingleton(CreateConnector);
        services.TryAddSingleton(static provider => new PeerCertificates(
            Tls(provider), provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<PeerCertificates>>()));
        services.TryAddSingleton<CertificateRejectionLogger>();
        services.TryAddSingleton(CreateQueue);
        services.TryAddSingleton<StoppingPeers>();
        services.TryAddSingleton<HttpCommandTransport>();
        services.TryAddSingleton<ICommandTransport>(static each => each.GetRequiredService<HttpCommandTransport>());
        services.TryAddSingleton<ForwardedExceptionSerializer>();

        // Member names in serialization warnings can come from other nodes, or from converters that generate them.
        services.TryAddSingleton(static _ => new WarningDeduplicator(capacity: 1000));
        services.TryAddSingleton<SerializationLossCheck>();
        services.TryAddSingleton<CommandSerializer>();
        services.TryAddSingleton<RecordedReplyPolicy>();
        services.TryAddSingleton<LoopbackSender>();
        services.TryAddSingleton<UnknownOutcomes>();
        services.TryAddSingleton<CommandSender>();
        if (services.FirstOrDefault(static each => each.ImplementationType == typeof(LocalCommandReceiver)) is { } own)
            services.Remove(own);
        services.TryAddSingleton<ICommandReceiver, ScheduleAndBrokerCommandReceiver>();
        services.TryAddSingleton<IEventForwarder, ScheduleAndBrokerCommandReceiver>();
        services.TryAddSingleton<NodeSender>();
        services.TryAddSingleton<IClusterForwarder, HttpClusterForwarder>();
        services.TryAddSingleton<HttpClusterForwarder>();
        services.TryAddSingleton<StoredReplyFinder>();
        services.TryAddSingleton<IForwardingProtocol, CustomForwarderAdapter>();
        services.TryAddSingleton<IncomingCommandDispatcher>();

        // Services stop in reverse order, so this one waits after the hand-over.
        services.TryAddSingleton<RetryShutdownDelay>();
        services.AddHostedService(static provider => provider.GetRequiredService<RetryShutdownDelay>());
        return services.AddReceiving();
    }

    private static IServiceCollection AddReceiving(this IServiceCollection services)
    {
        services.TryAddSingleton<AuthenticationFailureTracker>();
        services.TryAddSingleton<ForwardedCommandReader>();
        services.TryAddSingleton<ForwardedResponseFactory>();
        services.TryAddSingleton<ForwardedCommandRunner>();
        services.TryAddSingleton<ILocalReplyCache, LocalReplyCache>();
        services.TryAddSingleton<CommandEndpoint>();
        services.AddEndpointOfNodes<CommandEndpoint>();
        return services;
    }

    /// <summary>
    /// Registers a node endpoint ahead of the ASP.NET Core startup filters. They check the host name against
    /// <c>AllowedHosts</c>, which lists the names that clients use, and not those of the nodes.
    /// </summary>
    public static void AddEndpointOfNodes<TFilter>(this IServiceCollection services)
        where TFilter : IStartupFilter
    {
        int place = services.TakeWhile(static service => !IsFilterOfAspNetCore(service)).Count();
        services.Insert(
            place, ServiceDescriptor.Singleton<IStartupFilter>(static each => each.GetRequiredService<TFilter>()));
    }

    /// <summary>Registers the services that send requests to other nodes without being asked.</summary>
    public static void AddBackgroundSenders(this IServiceCollection services)
    {
        // A custom forwarder may not use HTTP. It can be registered later, so the registrations are read lazily.
        services.TryAddSingleton(_ => new LeaderProbeState(isNeeded: services
            .LastOrDefault(static each => each.ServiceType == typeof(IClusterForwarder) && !each.IsKeyedService)
            ?.ImplementationType == typeof(HttpClusterForwarder)));
        services.AddHostedService<LeaderProbe>();
        services.AddHostedService<UnrunTaskCheck>();
        services.TryAddSingleton(_ => new HostedServiceOrder(services));

        // Services stop in reverse order, so the node accepts commands for as long as any other service delays that.
        if (!services.Any(static each => !each.IsKeyedService && each.ImplementationType == typeof(StopAnnouncer)))
            services.Insert(0, ServiceDescriptor.Singleton<IHostedService, StopAnnouncer>());
    }

    public static void RemoveBackgroundSenders(this IServiceCollection services)
    {
        Type?[] senders = [typeof(LeaderProbe), typeof(UnrunTaskCheck), typeof(StopAnnouncer)];
        foreach (ServiceDescriptor sender in
            services.Where(each => !each.IsKeyedService && senders.Contains(each.ImplementationType)).ToArray())
        {
            services.Remove(sender);
        }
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

    private static bool IsFilterOfAspNetCore(ServiceDescriptor service) =>
        service.ServiceType == typeof(IStartupFilter) && !service.IsKeyedService
        && FrameworkTypes.Contain(service.ImplementationType);

    private static RaftClusterConfiguration Settings(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;

    private static PeerTlsOptions Tls(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<RaftHostOptions>>().Value.Tls;

    // The application's clock may be a test clock that never advances.
    private static NodeConnector CreateConnector(IServiceProvider provider) => new(
        FailFastTcpConnector.Default,
        new NodeAddressVerifier(
            provider.GetRequiredService<RequestSigner>(), provider.GetRequiredService<PeerCertificates>()),
        TimeProvider.System);

    // Requests between nodes must not use a proxy, and they need no cookies.
    private static SocketsHttpHandler CreateHandler(IServiceProvider provider)
    {
        SocketsHttpHandler handler = new()
        {
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectCallback = provider.GetRequiredService<NodeConnector>().OpenStreamAsync,
            ConnectTimeout = ConnectTimeout,
            PooledConnectionLifetime = ConnectionLifetime,

            // With HTTP/2, a canceled request leaves its connection open, so only pings detect a dead connection.
            EnableMultipleHttp2Connections = true,
            KeepAlivePingDelay = ConnectTimeout,
            KeepAlivePingTimeout = PingTimeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            UseCookies = false,
            UseProxy = false,
        };
        provider.GetRequiredService<PeerCertificates>().ApplyTo(handler.SslOptions);
        return handler;
    }

    private static LeaderWaitQueue CreateQueue(IServiceProvider provider)
    {
        RaftClusterConfiguration settings = Settings(provider);
        return new LeaderWaitQueue(
            provider.GetRequiredService<IClusterCoordinator>(),
            settings.Forwarding.MaxWaitingForLeader,
            provider.GetRequiredService<TimeProvider>());
    }
}
