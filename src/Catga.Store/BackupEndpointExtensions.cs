using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Store.Recovery;

namespace Catga.Store;

/// <summary>Maps the endpoint for backups of the replicated store.</summary>
public static class BackupEndpointExtensions
{
    /// <summary>
    /// Serves backups at <c>/.catga/backup</c> to callers that know the cluster secret. To download a backup, use
    /// <c>StoreRecovery.DownloadBackupAsync</c>.
    /// </summary>
    /// <remarks>
    /// The backup is not encrypted, so use HTTPS between machines. Nodes without a secret do not serve backups.
    /// </remarks>
    /// <param name="endpoints">The endpoint route builder.</param>
    /// <returns>A builder to add conventions.</returns>
    public static IEndpointConventionBuilder MapStoreBackup(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        IServiceProvider services = endpoints.ServiceProvider;
        BackupEndpoint endpoint = new(
            services.GetRequiredService<IReplicatedStore>(),
            services.GetRequiredService<ClusterSecret>().Value,
            services.GetRequiredService<AuthenticationFailureTracker>(),
            services.GetRequiredService<ILogger<BackupEndpoint>>(),
            services.GetRequiredService<ClusterSecret>().Secondary);

        // With a path base or a route group, the guard's middleware does not recognize the path.
        NetworkGuard guard = services.GetRequiredService<NetworkGuard>();
        RequestDelegate serve = context =>
            guard.TryReject(context) ? Task.CompletedTask : endpoint.InvokeAsync(context);
        return endpoints.MapMethods(BackupEndpoint.Path, ["GET"], serve);
    }
}
