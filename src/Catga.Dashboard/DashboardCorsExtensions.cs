using Catga.Cluster;
using Microsoft.AspNetCore.Cors.Infrastructure;

namespace Catga.Dashboard;

/// <summary>Lets a dashboard page served by one node switch to another node.</summary>
public static class DashboardCorsExtensions
{
    /// <summary>
    /// Allows requests, including the user's cookies, from pages served by other cluster nodes. This is necessary only
    /// if browsers reach each node at a separate address.
    /// </summary>
    /// <param name="policy">The policy for <c>UseCors</c>.</param>
    /// <param name="services">The application's services.</param>
    /// <returns>The same policy.</returns>
    public static CorsPolicyBuilder AllowClusterNodes(this CorsPolicyBuilder policy, IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(policy);
        IClusterCoordinator? coordinator = services.GetService<IClusterCoordinator>();
        return policy
            .SetIsOriginAllowed(origin => NodeAddress.ListAll(coordinator).Contains(origin, StringComparer.Ordinal))
            .AllowAnyHeader()
            .AllowAnyMethod()
            .AllowCredentials();
    }
}
