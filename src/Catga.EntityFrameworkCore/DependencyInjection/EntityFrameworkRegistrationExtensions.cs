using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Inboxes;
using Catga.EntityFrameworkCore.Jobs;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Outboxes;
using Catga.EntityFrameworkCore.Startup;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Execution;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Outbox;
using Catga.Settings;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.EntityFrameworkCore;

/// <summary>Registers transactions, the outbox and the inbox in the application's database.</summary>
public static class EntityFrameworkRegistrationExtensions
{
    /// <summary>
    /// Makes <c>[Transactional]</c> use transactions on the application's context, and stores the outbox, the inbox and
    /// the replies to forwarded commands in the same database.
    /// </summary>
    /// <remarks>
    /// Call <see cref="ModelBuilderExtensions.UseCatga"/> in the context's model. To publish outbox messages,
    /// also call <see cref="AddOutboxRelay"/>, or <c>AddOutboxProcessor</c> in a cluster. To set up a complete service
    /// instead, call <c>WithDatabase</c> from the Catga.Service package.
    /// </remarks>
    /// <typeparam name="TDbContext">
    /// The context that the handlers use. Register it and all other contexts before this call, with <c>AddDbContext</c>
    /// or <c>AddDbContextPool</c>.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="InvalidOperationException">The application has registered another store.</exception>
    public static IServiceCollection AddCatgaEntityFramework<TDbContext>(
        this IServiceCollection services, Action<EntityFrameworkOptions>? configure = null)
        where TDbContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        RequireNoOtherStore(services);
        services.AddOutbox();
        services.AddCommandExecutor();
        services.AddSingleton<DatabaseScopes>();
        services.AddSingleton(static provider =>
            ActivatorUtilities.CreateInstance<ApplicationDatabase>(provider, typeof(TDbContext)));
        services.AddSingleton<SessionTag>();
        services.AddSingleton<ProcessLivenessMonitor>();
        services.AddSingleton<ConnectionPoolerMonitor>();
        services.AddSingleton<ProcessHeartbeat>();
        services.AddHostedService(static provider => provider.GetRequiredService<ProcessHeartbeat>());
        services.AddSingleton<RowCountInterceptor>();
        services.AddSingleton<IsolationResetInterceptor>();
        AddTransactions<TDbContext>(services);

        services.AddSingleton<OutboxPoller>();
        services.AddSingleton<ReadyMessageReader>();
        services.AddSingleton<RelayStatements>();
        services.AddSingleton<DatabaseOutbox>();
        services.AddSingleton<IOutboxStore>(static provider => provider.GetRequiredService<DatabaseOutbox>());
        services.RemoveAll<IOutboxOperations>().RemoveAll<IOutboxDeadLetters>();
        TenantOutboxOperations.AddTo<DatabaseOutbox>(services);
        services.AddSingleton<IInboxStore, DatabaseInbox>();
        services.AddSingleton<IInboxKeys, DatabaseInboxKeyBuilder>();
        services.AddSingleton<IRunStore, DatabaseJobStore>();
        services.AddHostedService<ReplyCleaner>();
        services.AddSingleton<CrossProcessWakeUpNotifier>();
        services.AddHostedService(static provider => provider.GetRequiredService<CrossProcessWakeUpNotifier>());
        services.AddRequestHandler<ReadOutbox, Unit, ReadOutboxHandler>();
        services.AddHostedService<MissingRelayCheck>();
        services.AddHostedService<OutboxGauges>();
        services.AddSingleton(new SharedDatabaseMarker(ElectsLeader: false));
        DatabaseCheck.AddTo(services);
        services.AddSingleton<IStartupCheck, TransactionUsageCheck>();
        services.AddSingleton<IStartupCheck, ForwardedEntityCheck>();
        ProcessPart.AddTo(services, ProcessPartKind.Store, DatabaseCheck.Describe);
        AddOptions(services, configure);
        return services;
    }

    /// <summary>
    /// Publishes outbox messages without a cluster. If several processes share the database, one of them publishes, and
    /// another takes over when it stops. If no message bus is registered, this method also registers a bus that calls
    /// the notification handlers in this process.
    /// </summary>
    /// <remarks>To publish from the cluster leader, call <c>AddOutboxProcessor</c> instead.</remarks>
    /// <param name="services">The service collection, after <c>AddCatgaEntityFramework</c>.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddOutboxRelay(this IServiceCollection services)
    {
        services.AddInProcessMessageBus();
        services.TryAddSingleton(static provider => ActivatorUtilities.CreateInstance<WorkLease>(provider).Register());
        RelayRegistration.AddBuiltIn(
            services, "in the process that holds its lease", () => services.AddHostedService<LeasedRelay>());
        return services;
    }

    private static void AddTransactions<TDbContext>(IServiceCollection services)
        where TDbContext : DbContext
    {
        TrackerInternals.Require();
        services.AddSingleton<CurrentTransaction>();
        services.AddSingleton<ReplyStatements>();
        services.AddSingleton<TransactionServices>();
        services.AddSingleton(TransactionLimiter.LimitBackground);
        services.AddSingleton<IRecordsReplies>(static provider => provider.GetRequiredService<TransactionServices>());
        services.AddSingleton<IReadsStoredReplies, StoredReplyReader<TDbContext>>();
        services.AddScoped(static provider => new TransactionRunner(
            provider.GetRequiredService<TDbContext>(), provider.GetRequiredService<TransactionServices>(), provider));
        services.AddScoped<ITransactionRunner>(static provider => provider.GetRequiredService<TransactionRunner>());
        services.AddScoped<IAttemptRunner>(static provider => provider.GetRequiredService<TransactionRunner>());
        AttemptBehavior.AddTo(RouteCatalog.Of(services));
        services.AddScoped<DomainEventPublisher>();
        services.AddSingleton<DomainEventInterceptor>();
        services.AddSingleton<ConnectionLossInterceptor>();
        services.AddSingleton<TransactionOwnershipInterceptor>();
        services.AddSingleton<StatementEnlistmentInterceptor>();
        services.AddSingleton<CallerTransactionTracker>();
        services.AddScoped<PendingWakeUps>();
        services.AddSingleton<AfterCommitActionRunner>();
        services.AddScoped<IAfterCommit, AfterCommit>();
        services.AddSingleton<HandlerDatabaseAccessInspector>();
        CallerLocksBehavior.AddTo(RouteCatalog.Of(services));
        ResolvedConflictBehavior.AddTo(RouteCatalog.Of(services));
        ForwardedRoutes.AddTo(services);
        services.AddSingleton(typeof(IDbContextOptionsConfiguration<>), typeof(ContextInterceptors<>));
        services.AddSingleton<LostChangesPolicy>();
        services.AddSingleton<PrimaryDatabaseCheck>();
        services.AddSingleton<LeaderEpochs>();
        services.AddHostedService(static provider => provider.GetRequiredService<LeaderEpochs>());
        services.AddSingleton<LeaderFence>();
        services.AddSingleton<LeaderConnectionInterceptor>();
        services.AddSingleton<CommitFenceInterceptor>();
        services.AddSingleton<KeyedTaskCommitFence>();
        services.AddSingleton<IKeyFences>(static provider => provider.GetRequiredService<KeyedTaskCommitFence>());
        ContextCreationObserver.AddTo(services);
        UnsavedChangesBehavior.AddTo(services);
        RetriedRequestBehavior.AddTo(services);
    }

    private static void AddOptions(IServiceCollection services, Action<EntityFrameworkOptions>? configure)
    {
        SettingsSection.AddTo<EntityFrameworkOptions>(services, "Database");
        services.AddOptions<EntityFrameworkOptions>()
            .Configure(configure ?? (static _ => { }))
            .Validate(
                static options => options.ReplyWindow >= TimeSpan.FromHours(1),
                "EntityFrameworkOptions.ReplyWindow must be at least 1 hour.")
            .Validate(
                static options => options.PollingInterval > TimeSpan.Zero
                    && options.PollingInterval <= TimeSpan.FromDays(1),
                "EntityFrameworkOptions.PollingInterval must be greater than zero and at most 1 day.")
            .Validate(
                static options => options.RelayLease >= TimeSpan.FromSeconds(1)
                    && options.RelayLease <= TimeSpan.FromDays(1),
                "EntityFrameworkOptions.RelayLease must be between 1 second and 1 day.")
            .Validate(
                static options => options.StartTimeout >= TimeSpan.FromSeconds(1)
                    && options.StartTimeout <= TimeSpan.FromDays(1),
                "EntityFrameworkOptions.StartTimeout must be between 1 second and 1 day.")
            .Validate(
                static options => options.ServiceName is null
                    or { Length: > 0 and <= EntityFrameworkOptions.MaxServiceNameLength },
                "EntityFrameworkOptions.ServiceName must have 1 to 200 characters.")
            .Validate(
                static options => options.BackgroundConnections is null or >= 1,
                "EntityFrameworkOptions.BackgroundConnections must be at least 1.")
            .ValidateOnStart();
    }

    private static void RequireNoOtherStore(IServiceCollection services)
    {
        Type[] ports = [typeof(ITransactionRunner), typeof(IOutboxStore), typeof(IInboxStore)];
        if (services.FirstOrDefault(service => ports.Contains(service.ServiceType)) is { } other)
        {
            throw new InvalidOperationException(
                $"AddCatgaEntityFramework cannot store the outbox, the inbox and the transactions, because the "
                + $"application has already registered another {other.ServiceType.Name}. Use one store: remove "
                + "AddReplicatedStore, AddInMemoryOutbox, AddInMemoryInbox or a second AddCatgaEntityFramework.");
        }
    }
}
