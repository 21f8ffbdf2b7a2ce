using Catga.Cluster.Leadership;

namespace Catga.Cluster.Owners;

/// <summary>Ends the claims of a drained node at the configured rate, the oldest first.</summary>
internal sealed class ClaimDrain(
    ClaimHost host,
    ClaimMonitor monitor,
    IOptions<KeyedTaskOptions> options,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    DrainedNodes? drained = null)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer seconds = new(TimeSpan.FromSeconds(1), clock);
        bool hasWarned = false;
        while (await seconds.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            if (host.IsDraining)
            {
                EndOldestClaims();
            }
            else if (drained is not { IncludesSelf: true })
            {
                hasWarned = false;
            }
            else if (!hasWarned && host.ListClaims().Length > 0)
            {
                monitor.WarnOfClaimsOnDrainedNode();
                hasWarned = true;
            }
        }
    }

    private void EndOldestClaims()
    {
        foreach (KeyClaimRunner run in host.ListClaims()
            .Where(run => !run.IsEnding).OrderByDescending(run => run.Age).Take(options.Value.ClaimDrainRate))
        {
            _ = run.EndAsync(KeyClaimEndReason.NodeDrained, cluster.Value.HandOverTimeout);
        }
    }
}
