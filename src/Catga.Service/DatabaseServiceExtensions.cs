using Catga.Cluster;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Health;
using Catga.Dispatch;
using Catga.EntityFrameworkCore;
using Catga.Service.Health;
using Catga.Startup;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.EntityFrameworkCore;

namespace Catga.Service;

/// <summary>Sets up a service that keeps its data in a database.</summary>
public static class DatabaseServiceExtensions
{
    /// <summary>
    /// Sets up a complete service on the application's database: transactions, inbox, outbox, jobs, health checks and
    /// error responses. The same code works for one process, several replicas, or a worker without HTTP.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Catga validates every request. Every request except a query runs in a transaction with its outbox, and is
    /// handled once per ID. To opt a handler out, use <see cref="NotValidatedAttribute"/>,
    /// <see cref="NotTransactionalAttribute"/> or <see cref="NotHandledOnceAttribute"/>. If a handler needs a leader,
    /// this method also calls <see cref="UseLeader"/>.
    /// </para>
    /// <para>
    /// Call this method after <c>AddCatga</c> and after you register all contexts, and call
    /// <see cref="ModelBuilderExtensions.UseCatga"/> in the model. If anything is missing, startup fails with a message
    /// that identifies it.
    /// </para>
    /// </remarks>
    /// <typeparam name="TDbContext">The context whose model contains Catga's tables.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="InvalidOperationException">The application has already set up a store.</exception>
    public static IServiceCollection WithDatabase<TDbContext>(
        this IServiceCollection services, Action<EntityFrameworkOptions>? configure = null)
        where TDbContext : DbContext
    {
        CommonServiceRegistrar.Begin(services, nameof(WithDatabase));
        services.AddCatgaEntityFramework<TDbContext>(configure).AddOutboxRelay();
        CommonServiceRegistrar.Complete(services);
        services.AddHealthChecks()
            .AddCheck<DatabaseHealthCheck>("catga-database", tags: [HealthStartupFilter.ReadyTag]);

        bool needsLeader = HandlerRequirementCheck.FindNeeds(RouteCatalog.Of(services))
            .Any(need => need.Call.Call == RequiresRegistrationAttribute.Cluster);
        return needsLeader ? services.UseLeader() : services.IdleDuringBuild();
    }

    /// <summary>
    /// Uses the database to elect one replica as the leader, for <c>[ForwardToLeader]</c>, <c>[LeaderOnly]</c>,
    /// singleton tasks, locks and <see cref="IClusterCoordinator"/>. <see cref="WithDatabase"/> calls this method if a
    /// handler needs a leader.
    /// </summary>
    /// <remarks>
    /// The replicas must be able to reach each other over HTTP, and need <c>Cluster:Secret</c> unless they all listen
    /// on loopback addresses. A worker without HTTP sends commands to the leader and never leads. If the application
    /// has already registered a cluster or an engine, Catga uses it to elect the leader.
    /// </remarks>
    /// <param name="services">The service collection, after <see cref="WithDatabase"/>.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="InvalidOperationException"><see cref="WithDatabase"/> was not called first.</exception>
    public static IServiceCollection UseLeader(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (CommonServiceRegistrar.Find(services) is not { } setup)
            throw new InvalidOperationException("Call WithDatabase<TContext>() before UseLeader().");

        // The replicated store always has a leader.
        if (setup.Call != nameof(WithDatabase) || services.Any(service => service.ServiceType == typeof(HasLeader)))
            return services;

        services.AddSingleton<HasLeader>();
        services.AddOptions<RaftClusterConfiguration>().PostConfigure<IServiceProviderIsService>(ConfigureWorker);

        bool hasEngine = services.Any(service => service.ServiceType == typeof(IClusterEngine));
        services.AddCatgaCluster();
        if (!hasEngine)
            services.AddDatabaseEngine().AddSingleton(new SharedDatabaseMarker(ElectsLeader: true));

        CommonServiceRegistrar.AddClusterHealth(services);
        return services.IdleDuringBuild();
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
