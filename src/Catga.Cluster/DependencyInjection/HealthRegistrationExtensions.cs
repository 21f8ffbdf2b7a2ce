using Catga.Cluster.Health;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the health check of the cluster.</summary>
public static class HealthRegistrationExtensions
{
    /// <summary>
    /// Adds the health check <c>cluster</c>, and answers at <c>/health</c> unless the application does.
    /// </summary>
    /// <remarks>
    /// <c>/health</c> runs all checks, <c>/health/ready</c> only this one, and <c>/health/live</c> none. If the
    /// application maps one of these paths, its own endpoint answers. The status is 503 if a check is unhealthy. A node
    /// is ready when it knows the leader, counts as a member, and has received the data. While it starts, the answer
    /// waits for that, for at most 10 seconds. A follower that cannot forward commands is degraded, and stays ready.
    /// </remarks>
    /// <param name="builder">The health checks.</param>
    /// <returns>The same builder.</returns>
    public static IHealthChecksBuilder AddClusterHealthCheck(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, HealthStartupFilter>());
        builder.Services.TryAddSingleton<ClusterHealthCheck>();
        return builder.AddCheck<ClusterHealthCheck>(ClusterHealthCheck.Name);
    }
}
