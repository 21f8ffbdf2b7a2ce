using Catga.Cluster.Leadership;

namespace Catga.Cluster.Owners;

/// <summary>Ends the claims of a drained node at the configured rate.</summary>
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

        // A host that is disposed without being stopped would log a cancellation as a failure.
        using CancellationTokenRegistration stopping = stoppingToken.Register(seconds.Dispose);
        bool hasWarned = false;
        while (await seconds.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false))
        {
            if (host.IsDraining)
            {
                EndSomeClaims();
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

    private void EndSomeClaims()
    {
        IEnumerable<KeyClaimRunner> open = host.ListClaims().Where(each => !each.IsEnding);
        foreach (KeyClaimRunner runner in open.Take(options.Value.ClaimDrainRate))
            _ = runner.EndAsync(KeyClaimEndReason.NodeDrained, cluster.Value.HandOverTimeout);
    }
}
