using Catga.Cluster.Database.Databases;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Leases;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.Database;

/// <summary>Registers the database for leader election, instead of embedded Raft.</summary>
public static class DatabaseEngineRegistrationExtensions
{
    /// <summary>
    /// Uses the database registered with <c>AddCatgaEntityFramework</c> for leader election. Nodes discover each other
    /// through the database, so they need no member list.
    /// </summary>
    /// <remarks>
    /// Call this method before or after <c>AddCatgaCluster</c>, and call <c>UseCatga</c> on the context's model.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddDatabaseEngine(
        this IServiceCollection services, Action<DatabaseEngineOptions>? configure = null)
    {
        LeaseStoreChoice choice = new(
            nameof(AddDatabaseEngine),
            static provider => (provider.GetService<ILeaseStore>() as DatabaseLeaseStore)?.Address);
        services.AddLeaseEngine(choice, configure);
        services.TryAddSingleton<ILeaseStore>(static provider => new DatabaseLeaseStore(
            provider.GetService<ApplicationDatabase>() ?? throw new InvalidOperationException(
                "AddDatabaseEngine() needs a database. Call AddCatgaEntityFramework<TDbContext>() when you register "
                + "services."),
            provider.GetService<ProcessHeartbeat>(),
            provider.GetRequiredService<IOptions<DatabaseEngineOptions>>().Value,
            provider.GetService<ThreadPoolStarvationMonitor>()));

        // A test can replace the engine.
        services.TryAddSingleton(static provider => (provider.GetService<IClusterEngine>() as IDatabaseElection)!);
        return services;
    }
}
