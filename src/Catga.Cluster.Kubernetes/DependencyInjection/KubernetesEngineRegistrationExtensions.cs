using Catga.Cluster.Database;
using Catga.Cluster.Database.Leases;
using Catga.Cluster.Kubernetes.Leases;
using k8s;

namespace Catga.Cluster.Kubernetes;

/// <summary>Lets Kubernetes elect the leader instead of the embedded Raft.</summary>
public static class KubernetesEngineRegistrationExtensions
{
    /// <summary>
    /// Lets Kubernetes elect the leader, with <c>Lease</c> objects in the namespace of the pod. The nodes find each
    /// other there, so they need no list of members.
    /// </summary>
    /// <remarks>
    /// Call it before or after <c>AddCatgaCluster</c>, and before <c>UseDatabase</c>. The service account of the pod
    /// must be allowed to list, create, update and delete leases. To use another account or namespace, register a
    /// <see cref="KubernetesClientConfiguration"/>. The engine never reads a kubeconfig file by itself.
    /// </remarks>
    /// <param name="services">The services.</param>
    /// <param name="cluster">
    /// The name of the leader's lease, such as the name of the Deployment. Applications in one namespace need different
    /// ones. It has 1 to 63 lowercase letters, digits and hyphens.
    /// </param>
    /// <param name="configure">Changes the options.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="ArgumentException">Kubernetes would refuse the name.</exception>
    /// <exception cref="InvalidOperationException">The application has chosen another engine.</exception>
    public static IServiceCollection AddKubernetesEngine(
        this IServiceCollection services, string cluster, Action<DatabaseEngineOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        if (!LeaseObjects.IsValidName(cluster))
        {
            throw new ArgumentException(
                $"Kubernetes does not accept '{cluster}' as a name. Use 1 to 63 lowercase letters, digits and hyphens, "
                + "with no hyphen at the beginning or the end.",
                nameof(cluster));
        }

        services.AddLeaseEngine(new LeaseStoreChoice(nameof(AddKubernetesEngine), IsStrict: true), configure);
        services.AddSingleton<ILeaseStore>(provider => new KubernetesLeases(
            new KubernetesConnection(() => FindConfiguration(provider)),
            new LeaseObjects(cluster, provider.GetRequiredService<TimeProvider>())));
        return services;
    }

    // A kubeconfig file could lead a developer's process into the election of a real cluster.
    private static KubernetesClientConfiguration FindConfiguration(IServiceProvider provider) =>
        provider.GetService<KubernetesClientConfiguration>()
        ?? (KubernetesClientConfiguration.IsInCluster()
            ? KubernetesClientConfiguration.InClusterConfig()
            : throw new InvalidOperationException(
                "AddKubernetesEngine() finds no service account, so this process does not run in a pod, or the pod has "
                + "automountServiceAccountToken: false. Outside of Kubernetes, leave the call out, or register a "
                + "KubernetesClientConfiguration."));
}
