using System.Diagnostics.CodeAnalysis;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Leadership;
using Catga.Cluster.Listeners;
using Catga.Cluster.Locks;
using Catga.Cluster.Owners;
using Catga.Cluster.Settings;
using Catga.Cluster.SingletonTasks;
using Catga.Cluster.Telemetry;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the cluster, and the tasks and behaviors that depend on its leader.</summary>
public static class ClusterRegistrationExtensions
{
    /// <summary>
    /// Reads the member list from the settings at every startup, by setting
    /// <see cref="RaftClusterConfiguration.KeepMembersInMemory"/>. If the project references
    /// <c>Catga.Cluster.DotNext</c>, DotNext elects the leader, unless you choose another engine or the replicated
    /// store.
    /// </summary>
    /// <remarks>
    /// DotNext has a method with the same name. If a file imports both namespaces, the compiler chooses DotNext's
    /// method, because it prefers non-generic methods.
    /// </remarks>
    /// <typeparam name="TServices">The service collection type, which the compiler infers.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures additional settings.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection UseInMemoryConfigurationStorage<TServices>(
        this TServices services, Action<RaftClusterConfiguration>? configure = null)
        where TServices : IServiceCollection
    {
        DotNextByDefault.Request(services);
        return services.PostConfigure<RaftClusterConfiguration>(options =>
        {
            options.KeepMembersInMemory = true;
            configure?.Invoke(options);
        });
    }

    /// <summary>Sets the address of this node and the members of the cluster.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="localNodeEndpoint">The address of this node, such as <c>http://node0:5000</c>.</param>
    /// <param name="members">The node addresses. Including this node is optional.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection JoinCluster(
        this IServiceCollection services, string localNodeEndpoint, IEnumerable<string> members)
    {
        ArgumentNullException.ThrowIfNull(localNodeEndpoint);
        string[] listed = [.. members];
        services.PostConfigure<RaftClusterConfiguration>(options =>
        {
            options.LocalNodeEndpoint = localNodeEndpoint;
            options.Members = listed;
        });
        return services;
    }

    /// <summary>Calls <see cref="AddCatgaCluster"/>, under a name that continues <c>AddCatga()</c>.</summary>
    /// <inheritdoc cref="AddCatgaCluster"/>
    public static IServiceCollection WithCluster(
        this IServiceCollection services, Action<RaftClusterConfiguration>? configure = null) =>
        services.AddCatgaCluster(configure);

    /// <summary>Registers the cluster and the endpoints for node-to-node communication.</summary>
    /// <remarks>
    /// Catga reads the settings from the <c>Cluster</c> configuration section. <c>JoinCluster</c> and
    /// <paramref name="configure"/> can override them. If a setting is invalid, the host does not start. Embedded Raft
    /// elects the leader, unless you register another engine before or after this call.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Overrides the settings after they are read from configuration.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddCatgaCluster(
        this IServiceCollection services, Action<RaftClusterConfiguration>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        AddConfiguration(services, configure);
        services.AddCommandExecutor();
        services.TryAddSingleton(static provider => new LeadershipScope(provider.GetRequiredService<CommandScope>()));
        services.TryAddSingleton(static provider => new HandlingNodes(provider.GetRequiredService<CommandScope>()));
        services.TryAddSingleton<ThreadPoolStarvationMonitor>();
        services.TryAddSingleton<OwnLeadershipTracker>();
        services.TryAddSingleton<LeaderChanges>();
        services.TryAddSingleton<DrainedNodes>();
        services.TryAddSingleton<SingletonTaskNames>();
        services.RemovePlaceholder(MissingCluster);
        services.TryAddSingleton<IClusterCoordinator, ClusterCoordinator>();
        services.TryAddSingleton<LeaderCommandScopes>();
        services.TryAddSingleton<AdmissionReader>();
        services.TryAddSingleton<LeaderCommandRunner>();
        services.TryAddSingleton(CreateGate);
        services.TryAddSingleton<IClusterGate>(static provider => provider.GetRequiredService<ClusterGate>());
        services.AddForwarding();
        services.AddMessenger();
        services.AddLocks();
        services.AddKeyLocks();
        services.AddOwners();
        services.AddMembership();
        services.AddOperations();
        services.AddControl();
        services.AddEmbeddedRaft();
        DotNextByDefault.Apply(services);
        services.KeepDataOfSingleNode();
        services.AddNetworkGuard();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, IsolatedReplicaAndIgnoredSettingsCheck>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, HeartbeatIntervalCheck>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, CoordinatorCheck>());
        services.AddEngineChecks();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, SecretLengthCheck>());
        services.KeepHostInOrder();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, ForwardedJsonCheck>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, JsonOptionsCheck>());
        ProcessPart.AddTo(services, ProcessPartKind.Engine, IsolatedReplicaAndIgnoredSettingsCheck.Describe);
        services.AddHostedService<HandOverOnStop>();
        services.AddHostedService<EndedTasks>();
        services.AddHostedService<LeaderAbsence>();
        services.AddHostedService<CertificateExpiry>();
        return services;
    }

    /// <summary>
    /// Handles a request on the leader, and rejects it on other nodes, like <see cref="LeaderOnlyAttribute"/>.
    /// </summary>
    /// <typeparam name="TRequest">The request type.</typeparam>
    /// <typeparam name="TResponse">The response type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddLeaderOnlyBehavior<TRequest, TResponse>(this IServiceCollection services)
        where TRequest : IRequest<TResponse> =>
        services.AddPipelineBehavior<TRequest, TResponse, LeaderOnlyBehavior<TRequest, TResponse>>(
            BehaviorOrder.LeaderOnly);

    /// <summary>Forwards a request from any node to the leader, like <see cref="ForwardToLeaderAttribute"/>.</summary>
    /// <typeparam name="TRequest">The request type.</typeparam>
    /// <typeparam name="TResponse">The response type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddForwardToLeaderBehavior<TRequest, TResponse>(this IServiceCollection services)
        where TRequest : IRequest<TResponse> =>
        services.AddPipelineBehavior<TRequest, TResponse, ForwardToLeaderBehavior<TRequest, TResponse>>(
            BehaviorOrder.Forward);

    /// <summary>
    /// Chooses how an exception that a handler throws is copied to a caller on another node. Call this method on every
    /// node.
    /// </summary>
    /// <remarks>
    /// You need it only for values that JSON cannot carry, and for commands to the owner of a key, whose callers
    /// otherwise get <see cref="CatgaErrorCodes.HandlerFailed"/>. Derived exceptions arrive as
    /// <typeparamref name="TException"/>.
    /// </remarks>
    /// <typeparam name="TException">The type of the exception.</typeparam>
    /// <typeparam name="TData">The type of the data that is sent to the caller as JSON.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="toData">Extracts the data that the caller needs from the exception.</param>
    /// <param name="toException">Creates the exception on the caller's node.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddForwardedException<TException, TData>(
        this IServiceCollection services, Func<TException, TData> toData, Func<TData, TException> toException)
        where TException : Exception =>
        services.AddSingleton<ForwardedExceptionType>(
            new ForwardedExceptionType<TException, TData>(toData, toException));

    /// <summary>Registers a task that runs only on the leader.</summary>
    /// <typeparam name="TTask">The task type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddSingletonTask<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TTask>(
        this IServiceCollection services)
        where TTask : SingletonTaskRunner
    {
        // The host creates the task before any startup check, and the container's error would mention only the service.
        services.TryAddSingleton<IClusterCoordinator>(MissingCluster);
        RelayRegistration.Of(services).HasLeaderTask = true;
        if (!OutboxTaskRegistration.TryAdd<TTask>(services))
            services.AddHostedService<TTask>();
        return services.AddSingleton<IStartupCheck>(
            new InjectableLeaderServiceCheck(typeof(TTask), nameof(AddSingletonTask), services));
    }

    /// <summary>
    /// Registers a singleton task that publishes outbox messages on the leader. If no message bus is registered, this
    /// method also registers the bus that calls the notification handlers in this process.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddOutboxProcessor(this IServiceCollection services)
    {
        services.AddInProcessMessageBus();
        RelayRegistration.AddBuiltIn(services, "on the leader", () => services.AddSingletonTask<OutboxProcessor>());
        return services;
    }

    /// <summary>
    /// Replaces the built-in outbox relay with a singleton task of the application. Call this method in every process
    /// that uses the outbox, before or after you register the store.
    /// </summary>
    /// <remarks>
    /// The task reads messages with <see cref="IOutboxStore.GetPendingAsync"/>, and removes each published one with
    /// <see cref="IOutboxStore.MarkProcessedAsync"/>. If no message bus is registered, this method also registers the
    /// bus that calls the notification handlers in this process.
    /// </remarks>
    /// <typeparam name="TTask">The task that publishes the messages on the leader.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddOutboxProcessor<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TTask>(
        this IServiceCollection services)
        where TTask : SingletonTaskRunner
    {
        services.AddInProcessMessageBus();
        RelayRegistration.ReplaceBuiltIn(services, $"{typeof(TTask).Name} on the leader");
        return services.AddSingletonTask<TTask>();
    }

    internal static IClusterCoordinator MissingCluster(IServiceProvider all) => throw new InvalidOperationException(
        "AddSingletonTask(), AddHostedServiceOnLeader() and AddOutboxProcessor() need a leader. Call "
        + (all.GetService<OneCallServiceRegistration>() is null ? "AddCatgaCluster()" : "UseLeader()")
        + " when you register services.");

    private static void AddConfiguration(IServiceCollection services, Action<RaftClusterConfiguration>? configure)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(provider => new StateRoot(services, provider.GetService<IHostEnvironment>()));
        services.TryAddEnumerable(ServiceDescriptor
            .Singleton<IValidateOptions<RaftClusterConfiguration>, ClusterConfigurationValidator>());
        OptionsBuilder<RaftClusterConfiguration> options = services.AddOptions<RaftClusterConfiguration>()
            .Configure<IServiceProvider>(ReadSettings);
        if (configure is not null)
            options.PostConfigure(configure);
    }

    private static void ReadSettings(RaftClusterConfiguration settings, IServiceProvider provider)
    {
        settings.ContentRoot = provider.GetRequiredService<StateRoot>().Folder;
        if (provider.GetService<IConfiguration>() is not { } configuration)
            return;

        settings.Read(configuration);
        if (settings.Secret is { } secret && char.IsWhiteSpace(secret[^1])
            && provider.GetService<ILogger<RaftClusterConfiguration>>() is { } logger)
        {
            SettingsLog.SecretEndsWithBlank(
                new WarningFilter(provider).For(WarningCode.SecretEndsWithWhiteSpace, logger));
        }
    }

    private static void AddLocks(this IServiceCollection services)
    {
        services.TryAddSingleton<IClusterLocks>(static provider =>
        {
            // The renewer works by itself once it exists.
            _ = provider.GetRequiredService<FallbackLockRenewer>();
            return ActivatorUtilities.CreateInstance<ClusterLocks>(provider);
        });
        services.TryAddSingleton<FallbackLockRenewer>();
        services.TryAddSingleton<BlockingSender>();
        services.TryAddSingleton<EarlyClusterStarter>();
        services.AddSingleton<IStartupFilter>(static provider => provider.GetRequiredService<EarlyClusterStarter>());
        services.AddRequestHandler<LockRequest, LockReply, LockService>()
            .AddRequestHandler<RenewLocks, Renewals, LockService>()
            .AddRequestHandler<CollectRenewals, RenewLocks, NodeLocks>()
            .AddRequestHandler<LockBatch, LockBatchReply, LockService>()
            .AddRequestHandler<ListHolders, HolderList, LockService>()
            .AddRequestHandler<FindHolder, KeyHolder, LockService>()
            .AddRequestHandler<FindHolders, KeyHolder[], LockService>()
            .AddRequestHandler<ListClaims, ClaimsOfNode[], LockService>()
            .AddForwardToLeaderBehavior<LockRequest, LockReply>()
            .AddForwardToLeaderBehavior<LockBatch, LockBatchReply>();
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, LockJson.Default));
        new SettingsSection("Cluster:Locks", typeof(LockOptions)).AddTo<LockOptions>(services);
        services.AddOptions<LockOptions>()
            .Validate(
                static options => options.TimeToLive >= TimeSpan.FromSeconds(1),
                "LockOptions.TimeToLive must be at least 1 s.")
            .ValidateOnStart();
    }

    private static ClusterGate CreateGate(IServiceProvider provider)
    {
        RaftClusterConfiguration settings = provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
        HashSet<Type> forOwners =
        [
            .. ForwardToOwnerAttributeReader.FindRoutes(provider.GetRequiredService<RouteCatalog>())
                .Select(route => route.MessageType)
        ];
        return new ClusterGate(
            provider.GetRequiredService<IClusterCoordinator>(),
            provider.GetRequiredService<IClusterForwarder>(),
            provider.GetRequiredService<AdmissionReader>(),
            provider.GetRequiredService<LeaderCommandRunner>(),
            provider.GetRequiredService<LeaderWaitQueue>(),
            provider.GetRequiredService<HandlingNodes>(),
            settings.Forwarding.Timeout,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<ClusterGate>>())
        {
            RequestsForOwners = forOwners.Count > 0 ? forOwners : null,
        };
    }
}
