using Catga.Cluster;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Health;
using Catga.Dispatch;
using Catga.EntityFrameworkCore;
using Catga.Service.Health;
using Catga.Starting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.EntityFrameworkCore;

namespace Catga.Service;

/// <summary>Sets up a service that keeps its data in a database.</summary>
public static class DatabaseServiceExtensions
{
    /// <summary>
    /// Sets up a whole service on the application's database: transactions, inbox, outbox, jobs, health, and the
    /// answers for errors. The same code serves one process, several replicas, and a worker without HTTP.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Each request is validated. Each one that is not a query runs in a transaction with its outbox, and is handled
    /// once for its id. <see cref="NotValidatedAttribute"/>, <see cref="NotTransactionalAttribute"/> and
    /// <see cref="NotHandledOnceAttribute"/> change that for a handler. If a handler needs a leader, the method also
    /// calls <see cref="UseLeader"/>.
    /// </para>
    /// <para>
    /// Call it after <c>AddCatga</c> and after the registration of all contexts, and call
    /// <see cref="ModelBuilderExtensions.UseCatga"/> in the model. If something is missing, the host does not start,
    /// and the message names it. The service has the recommended defaults.
    /// </para>
    /// </remarks>
    /// <typeparam name="TDbContext">The context whose model contains the tables of Catga.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="configure">Changes the options.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="InvalidOperationException">The application has set up a store before.</exception>
    public static IServiceCollection WithDatabase<TDbContext>(
        this IServiceCollection services, Action<EntityFrameworkOptions>? configure = null)
        where TDbContext : DbContext =>
        SetUp<TDbContext>(services.WithRecommendedDefaults(), nameof(WithDatabase), configure);

    /// <summary>Is like <see cref="WithDatabase"/>, but leaves the version of the defaults alone.</summary>
    /// <inheritdoc cref="WithDatabase"/>
    public static IServiceCollection UseDatabase<TDbContext>(
        this IServiceCollection services, Action<EntityFrameworkOptions>? configure = null)
        where TDbContext : DbContext => SetUp<TDbContext>(services, nameof(UseDatabase), configure);

    /// <summary>
    /// Lets the database elect one replica as the leader, for <c>[ForwardToLeader]</c>, <c>[LeaderOnly]</c>, singleton
    /// tasks, locks and <see cref="IClusterCoordinator"/>. <see cref="WithDatabase"/> calls it if a handler needs it.
    /// </summary>
    /// <remarks>
    /// The replicas must then reach each other over HTTP, and need <c>Cluster:Secret</c> unless they all listen on
    /// loopback addresses. A worker without HTTP sends commands to the leader, and never leads. If the application has
    /// registered a cluster or an engine before, that one elects the leader.
    /// </remarks>
    /// <param name="services">The services, after <see cref="WithDatabase"/>.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="InvalidOperationException"><see cref="WithDatabase"/> was not called before.</exception>
    public static IServiceCollection UseLeader(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (CommonSetup.Find(services) is not { } setup)
            throw new InvalidOperationException(
                "Call WithDatabase<TContext>() or UseDatabase<TContext>() before UseLeader().");

        // The replicated store always has a leader.
        if (setup.Call is not (nameof(WithDatabase) or nameof(UseDatabase))
            || services.Any(service => service.ServiceType == typeof(HasLeader)))
            return services;

        services.AddSingleton<HasLeader>();
        services.AddOptions<RaftClusterConfiguration>().PostConfigure<IServiceProviderIsService>(ConfigureWorker);

        // Replicas of the version before may still use the engine that the application has chosen.
        bool hasEngine = services.Any(service => service.ServiceType == typeof(IClusterEngine));
        services.AddCatgaCluster();
        if (!hasEngine)
        {
            // First, so that the options of the application can replace it.
            services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<DatabaseEngineOptions>>(
                new ConfigureOptions<DatabaseEngineOptions>(static engine => engine.QuickTakeover = true)));
            services.AddDatabaseEngine().AddSingleton(new SharedDatabase(ElectsLeader: true));
        }

        CommonSetup.AddClusterHealth(services);
        return services.IdleDuringBuild();
    }

    private static IServiceCollection SetUp<TDbContext>(
        IServiceCollection services, string call, Action<EntityFrameworkOptions>? configure)
        where TDbContext : DbContext
    {
        CommonSetup.Begin(services, call);
        services.AddCatgaEntityFramework<TDbContext>(options =>
        {
            options.SharesTransaction = true;
            options.EndsFrozenTransactions = true;
            configure?.Invoke(options);
        });
        services.AddOutboxRelay();
        CommonSetup.Complete(services);
        services.AddHealthChecks()
            .AddCheck<DatabaseHealthCheck>("catga-database", tags: [HealthStartupFilter.ReadyTag]);

        bool needsLeader = HandlerCheck.FindNeeds(RouteCatalog.Of(services))
            .Any(need => need.Call.Call == NeedsCallAttribute.Cluster);
        return needsLeader ? services.UseLeader() : services.IdleDuringBuild();
    }

    private static void ConfigureWorker(RaftClusterConfiguration node, IServiceProviderIsService registered)
    {
        if (registered.IsService(typeof(IServer)))
            return;

        node.LocalNodeEndpoint = RaftClusterConfiguration.NoEndpoint;
        node.NodeId ??= $"worker-{Guid.NewGuid():N}";
        node.Standby = !node.Observer;
    }

    private sealed class HasLeader;
}
