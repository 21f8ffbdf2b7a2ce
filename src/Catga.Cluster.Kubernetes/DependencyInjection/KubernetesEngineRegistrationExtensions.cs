using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Kubernetes.Leases;
using Catga.Cluster.Leases;
using k8s;

namespace Catga.Cluster.Kubernetes;

/// <summary>Registers Kubernetes for leader election, instead of embedded Raft.</summary>
public static class KubernetesEngineRegistrationExtensions
{
    /// <summary>
    /// Uses Kubernetes <c>Lease</c> objects in the pod's namespace for leader election. Nodes discover each other
    /// through these objects, so they need no member list.
    /// </summary>
    /// <remarks>
    /// Call this method before or after <c>AddCatgaCluster</c>, and before <c>WithDatabase</c>. The pod's service
    /// account needs permission to list, create, update and delete leases. To use another account or namespace,
    /// register a <see cref="KubernetesClientConfiguration"/>. The engine never reads a kubeconfig file automatically.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="cluster">
    /// The name of the leader's lease, such as the Deployment name: 1 to 63 lowercase letters, digits and hyphens.
    /// Applications in the same namespace need different names.
    /// </param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The name is not valid in Kubernetes.</exception>
    /// <exception cref="InvalidOperationException">Another engine is already registered.</exception>
    public static IServiceCollection AddKubernetesEngine(
        this IServiceCollection services, string cluster, Action<DatabaseEngineOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        if (!KubernetesLeaseMapper.IsValidName(cluster))
        {
            throw new ArgumentException(
                $"Kubernetes does not accept '{cluster}' as a name. Use 1 to 63 lowercase letters, digits and hyphens, "
                + "with no hyphen at the beginning or the end.",
                nameof(cluster));
        }

        services.AddLeaseEngine(new LeaseStoreChoice($"{nameof(AddKubernetesEngine)}(\"{cluster}\")"), configure);
        services.AddSingleton<ILeaseStore>(provider => new KubernetesLeaseStore(
            new KubernetesConnection(() => FindConfiguration(provider)),
            new KubernetesLeaseMapper(cluster, provider.GetRequiredService<TimeProvider>())));
        return services;
    }

    // A kubeconfig file could lead a developer's process into the election of a real cluster.
    private static KubernetesClientConfiguration FindConfiguration(IServiceProvider provider) =>
        provider.GetService<KubernetesClientConfiguration>()
        ?? (KubernetesClientConfiguration.IsInCluster()
            ? KubernetesClientConfiguration.InClusterConfig()
            : throw new InvalidOperationException(
                "AddKubernetesEngine() found no service account. Either this process is not running in a pod, or the "
                + "pod has automountServiceAccountToken: false. Outside Kubernetes, remove the call or register a "
                + "KubernetesClientConfiguration."));
}
