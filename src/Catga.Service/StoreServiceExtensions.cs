using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Service.Defaults;
using Catga.Starting;
using Catga.Store;

namespace Catga.Service;

/// <summary>Sets up a service that needs no database.</summary>
public static class StoreServiceExtensions
{
    private const string DefaultFolder = "catga-data";

    /// <summary>
    /// Sets up a whole service on the replicated store: the cluster, transactions, inbox, outbox, jobs, health, and the
    /// answers for errors. The same code serves one node and several.
    /// </summary>
    /// <remarks>
    /// Each request is validated. Each one that is not a query runs on the leader, in a transaction with its outbox,
    /// and is handled once for its id. A query whose handler takes <see cref="IStoreReader"/> reads the newest state.
    /// The data is in the folder <c>catga-data</c> of the content root, unless <c>Cluster:PersistentStatePath</c> names
    /// another one. The service has the recommended defaults.
    /// </remarks>
    /// <param name="services">The services, after <c>AddCatga</c>.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="InvalidOperationException">The application has set up a store before.</exception>
    public static IServiceCollection WithReplicatedStore(this IServiceCollection services) =>
        SetUp(services.WithRecommendedDefaults(), nameof(WithReplicatedStore));

    /// <summary>Is like <see cref="WithReplicatedStore"/>, but leaves the version of the defaults alone.</summary>
    /// <inheritdoc cref="WithReplicatedStore"/>
    public static IServiceCollection UseReplicatedStore(this IServiceCollection services) =>
        SetUp(services, nameof(UseReplicatedStore));

    private static IServiceCollection SetUp(IServiceCollection services, string call)
    {
        CommonSetup.Begin(services, call);
        services.AddCatgaCluster().AddReplicatedStore().AddOutboxProcessor();
        services.AddOptions<RaftClusterConfiguration>().PostConfigure<IHostEnvironment>(static (node, environment) =>
            node.PersistentStatePath ??= Path.Combine(environment.ContentRootPath, DefaultFolder));
        CommonSetup.Complete(services);
        CommonSetup.AddClusterHealth(services);
        DefaultBehaviors.AddForReplicatedStore(services);
        return services.AddSingleton<IStartCheck, ContextCheck>().IdleDuringBuild();
    }
}
