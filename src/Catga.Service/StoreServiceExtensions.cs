using Catga.Cluster.DependencyInjection;
using Catga.Service.Defaults;
using Catga.Store;

namespace Catga.Service;

/// <summary>Sets up a service that needs no database.</summary>
public static class StoreServiceExtensions
{
    /// <summary>
    /// Sets up a complete service on the replicated store: the cluster, transactions, inbox, outbox, jobs, health
    /// checks and error responses. The same code works for one node or several.
    /// </summary>
    /// <remarks>
    /// Catga validates every request. Every request except a query runs on the leader, in a transaction with its
    /// outbox, and is handled once per ID. A query whose handler injects <see cref="IStoreReader"/> reads the latest
    /// state. Data is stored in the <c>catga-data</c> folder under the content root, unless you set
    /// <c>Cluster:PersistentStatePath</c>.
    /// </remarks>
    /// <param name="services">The service collection, after <c>AddCatga</c>.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="InvalidOperationException">The application has already set up a store.</exception>
    public static IServiceCollection WithReplicatedStore(this IServiceCollection services)
    {
        CommonServiceRegistrar.Begin(services, nameof(WithReplicatedStore));
        services.AddCatgaCluster().AddReplicatedStore().AddOutboxProcessor();
        CommonServiceRegistrar.Complete(services);
        CommonServiceRegistrar.AddClusterHealth(services);
        DefaultBehaviors.AddForReplicatedStore(services);
        return services.IdleDuringBuild();
    }
}
