using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Outbox;
using Catga.Raft.Hosting;
using Catga.Settings;
using Catga.Startup;
using Catga.Store.Adapters;
using Catga.Store.Machine;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Store;

/// <summary>Registers the replicated store.</summary>
public static class StoreRegistrationExtensions
{
    private const string DefaultFolder = "catga-data";

    /// <summary>
    /// Registers the replicated store: <see cref="IReplicatedStore"/>, <see cref="IStoreTransaction"/> and
    /// <see cref="IStoreReader"/> for handlers, an outbox, an inbox, and transactions for <c>[Transactional]</c>.
    /// </summary>
    /// <remarks>
    /// Also call <c>AddCatgaCluster</c>, before or after this method, and <c>AddOutboxProcessor</c> to publish outbox
    /// messages. To use a format other than JSON, register an <see cref="IStoreSerializer"/> first. Data is stored in
    /// the <c>catga-data</c> folder under the content root, unless you set <c>Cluster:PersistentStatePath</c>.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="InvalidOperationException">
    /// The application has registered another store for <c>[Transactional]</c>.
    /// </exception>
    public static IServiceCollection AddReplicatedStore(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(service => service.ServiceType == typeof(StoreLogClient)))
            return services;
        if (services.Any(service => service.ServiceType == typeof(ITransactionRunner)))
        {
            throw new InvalidOperationException(
                "AddReplicatedStore cannot run [Transactional] handlers, because the application has already "
                + "registered another store for them. Use one store: remove AddReplicatedStore, or the other one, such "
                + "as AddCatgaEntityFramework.");
        }

        services.RequireNode();
        services.AddOptions<RaftClusterConfiguration>().PostConfigure(
            static node => node.PersistentStatePath ??=
                Path.GetFullPath(Path.Combine(node.ContentRoot, DefaultFolder)));
        services.Configure<RaftHostOptions>(StoreFormat.Announce);
        services.AddOutbox();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<StoreStateMachine>();
        services.AddStoreState(static provider => provider.GetRequiredService<StoreStateMachine>());
        services.TryAddSingleton<ClusterTime>();
        services.TryAddSingleton<StoreLogClient>();
        services.TryAddSingleton<IStoreSerializer, JsonStoreSerializer>();
        services.TryAddSingleton<StoreCapacity>();
        services.TryAddSingleton<AmbientStoreTransaction>();
        services.TryAddSingleton<StoreTransactionRunner>();
        services.AddCommandExecutor();
        services.TryAddSingleton<OnlyLeaderWrites>();
        services.TryAddSingleton<IStoreTransaction>(
            static provider => provider.GetRequiredService<AmbientStoreTransaction>());
        services.TryAddSingleton<IStoreReader>(
            static provider => provider.GetRequiredService<AmbientStoreTransaction>());
        services.TryAddSingleton<ReplicatedStore>();
        services.TryAddSingleton<IReplicatedStore>(static provider => provider.GetRequiredService<ReplicatedStore>());
        AddTransactions(services);
        AddKeyFences(services);
        services.TryAddSingleton<MissingOutboxRelayDetector>();
        services.TryAddSingleton<StoreOutbox>();
        services.TryAddSingleton<IOutboxStore>(static provider => provider.GetRequiredService<StoreOutbox>());
        TenantOutboxOperations.AddTo<StoreOutbox>(services);
        services.TryAddSingleton<IOutboxStatistics>(static provider => provider.GetRequiredService<StoreOutbox>());
        services.TryAddSingleton<IInboxStore, StoreInbox>();
        services.AddSingleton<IRunStore, ReplicatedJobStore>();
        services.TryAddSingleton<IInboxKeys, StoreInboxKeys>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<StoreOptions>, StoreOptionsValidator>());
        SettingsSection.AddTo<StoreOptions>(services, "Store");
        ProcessPart.AddTo(services, ProcessPartKind.Store, Describe);
        services.AddOptions<StoreOptions>().ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, HeapSizeCheck>());
        services.AddHostedService<StoreGauges>();
        services.AddHostedService(static provider => provider.GetRequiredService<MissingOutboxRelayDetector>());
        services.Configure<HealthCheckServiceOptions>(static health => health.Registrations.Add(new(
            "store",
            ActivatorUtilities.GetServiceOrCreateInstance<StoreHealthCheck>,
            failureStatus: null,
            tags: null)));
        return services;
    }

    private static void AddTransactions(IServiceCollection services)
    {
        services.TryAddSingleton<TransactionalHandlerRunner>();
        services.TryAddSingleton<ITransactionRunner>(
            static provider => provider.GetRequiredService<TransactionalHandlerRunner>());
        services.TryAddSingleton<IRecordsReplies>(
            static provider => provider.GetRequiredService<TransactionalHandlerRunner>());
        services.TryAddSingleton<IAttemptRunner>(
            static provider => provider.GetRequiredService<TransactionalHandlerRunner>());
        AttemptBehavior.AddTo(RouteCatalog.Of(services));
    }

    private static void AddKeyFences(IServiceCollection services)
    {
        services.AddRequestHandler<ChangeKeyFence, Unit, StoreKeyFences>()
            .AddForwardToLeaderBehavior<ChangeKeyFence, Unit>()
            .AddRequestHandler<ChangeKeyFences, bool[], StoreKeyFences>()
            .AddForwardToLeaderBehavior<ChangeKeyFences, bool[]>();
        services.TryAddSingleton<IKeyFences>(static provider => provider.GetRequiredService<StoreKeyFences>());
        services.Configure<Messaging.MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, KeyFenceJson.Default));
    }

    private static string Describe(IServiceProvider services) =>
        services.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value.PersistentStatePath is { } path
            ? $"the replicated store, in the folder {Path.GetFullPath(path)}"
            : "the replicated store, only in memory";
}
