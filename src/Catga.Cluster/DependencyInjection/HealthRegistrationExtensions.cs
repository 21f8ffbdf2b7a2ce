using Catga.Cluster.Health;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the health checks of the cluster.</summary>
public static class HealthRegistrationExtensions
{
    /// <summary>
    /// Adds the <c>cluster</c> health check, and serves <c>/health</c> unless the application maps that path.
    /// </summary>
    /// <remarks>
    /// <c>/health</c> runs all checks, <c>/health/ready</c> runs only this check, and <c>/health/live</c> runs none. If
    /// the application maps one of these paths, its endpoint takes precedence. The status code is 503 if a check is
    /// unhealthy. A node is ready when it knows the leader, is a member and has received the data. During startup, the
    /// endpoint waits up to 10 seconds for the node to become ready. A follower that cannot forward commands is
    /// degraded but remains ready.
    /// </remarks>
    /// <param name="builder">The health checks builder.</param>
    /// <returns>The same builder.</returns>
    public static IHealthChecksBuilder AddClusterHealthCheck(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, HealthStartupFilter>());
        builder.Services.TryAddSingleton<ClusterHealthCheck>();
        return builder.AddCheck<ClusterHealthCheck>(ClusterHealthCheck.Name);
    }

    /// <summary>Adds the <c>catga-claims</c> health check, which is degraded while this node refuses claims.</summary>
    /// <remarks>
    /// A node refuses claims when it has reached <see cref="KeyedTaskOptions.MaxKeys"/>, and when it is drained and
    /// <see cref="KeyedTaskOptions.ClaimDrainRate"/> is set. <c>/health/ready</c> does not run this check.
    /// </remarks>
    /// <param name="builder">The health checks builder.</param>
    /// <returns>The same builder.</returns>
    public static IHealthChecksBuilder AddKeyClaimsHealthCheck(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddCheck<KeyClaimsHealthCheck>(KeyClaimsHealthCheck.Name);
    }
}
