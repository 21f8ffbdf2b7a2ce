using System.Diagnostics;
using Catga.Cluster.Leadership;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Pings the leader through the forwarding endpoint, so that the health check and the log report a problem
/// before a command fails.</summary>
/// <remarks>The engine cannot detect this, because it elects through a database or separate connections.</remarks>
internal sealed class LeaderProbe(
    LeaderProbeState contact,
    IServiceProvider services,
    IOptions<RaftClusterConfiguration> cluster,
    ILogger<LeaderProbe> logger)
    : BackgroundService
{
    // A leader that has just exited fails one or two probes before its successor is known, which needs no warning.
    private const int FailuresUntilWarning = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IntervalAfterFailure = TimeSpan.FromSeconds(1);

    private string? _leader;
    private int _failures;
    private bool _hasWarned;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!contact.IsNeeded || cluster.Value.IsAlone)
            return;

        IClusterCoordinator coordinator = services.GetRequiredService<IClusterCoordinator>();
        LeaderChanges changes = services.GetRequiredService<LeaderChanges>();
        while (!stoppingToken.IsCancellationRequested)
        {
            using CancellationTokenSource change =
                CancellationTokenSource.CreateLinkedTokenSource(changes.NextChangeToken, stoppingToken);
            if (coordinator.Status is { IsSelf: false, LeaderEndpoint: { } leader })
            {
                string? reason = await ProbeAsync(leader, change.Token).ConfigureAwait(false);
                if (!change.IsCancellationRequested)
                    Record(leader, reason);
            }

            // The application's clock may be a test clock that never advances.
            await Task.Delay(_failures == 0 ? Interval : IntervalAfterFailure, BootClock.Best, change.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        }
    }

    private async Task<string?> ProbeAsync(string leader, CancellationToken cancellationToken)
    {
        // An unrecorded parent activity keeps the request from starting a trace on either node.
        using Activity unrecorded = new Activity(nameof(LeaderProbe)).Start();
        try
        {
            return (await services.GetRequiredService<HttpCommandTransport>().ProbeAsync(leader, cancellationToken)
                .ConfigureAwait(false))?.Reason;
        }
        catch (Exception failure)
        {
            // The application can configure the client. An exception here would stop its host.
            return $"The HTTP client cannot be created: {failure.Message}";
        }
    }

    private void Record(string leader, string? reason)
    {
        _failures = reason is null ? 0 : leader == _leader ? _failures + 1 : 1;
        _leader = leader;
        if (_failures == FailuresUntilWarning)
        {
            _hasWarned = true;
            ForwardingLog.CannotForward(logger, reason!);
        }
        else if (reason is null && _hasWarned)
        {
            _hasWarned = false;
            ForwardingLog.CanForward(logger, leader);
        }

        contact.Record(leader, _failures >= FailuresUntilWarning ? reason : null);
    }
}
