using Catga.Cluster.Owners;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.Health;

/// <summary>Reports whether this node accepts claims for more keys.</summary>
internal sealed class KeyClaimsHealthCheck(ClaimHost? host = null) : IHealthCheck
{
    public const string Name = "catga-claims";

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) => Task.FromResult(host switch
        {
            null => HealthCheckResult.Degraded("This node has no claims, because AddKeyClaims() was not called"),
            { IsDraining: true } => HealthCheckResult.Degraded("This node is drained, and refuses new claims"),
            { IsFull: true } => HealthCheckResult.Degraded(
                "This node has reached Cluster:Tasks:MaxKeys, and refuses claims for other keys"),
            _ => HealthCheckResult.Healthy("This node accepts claims"),
        });
}
