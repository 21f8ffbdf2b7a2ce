using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Reports a host that ignores the order of its services, on which Catga relies.</summary>
internal sealed class ConcurrentHostCheck(IOptions<HostOptions> host) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (host.Value.ServicesStartConcurrently)
        {
            report.Add(
                WarningCode.HostIgnoresOrder,
                "HostOptions.ServicesStartConcurrently is set, so Catga can begin to work before its startup checks "
                + "and your migrations have finished. Remove the setting, and move slow startup work into "
                + "ExecuteAsync of a BackgroundService.");
        }

        if (host.Value.ServicesStopConcurrently)
        {
            report.Add(
                WarningCode.HostIgnoresOrder,
                "HostOptions.ServicesStopConcurrently is set, so a stopping node can hand over or close its server "
                + "before its work has finished. Runs are then repeated, and commands can have unknown outcomes. "
                + "Remove the setting.");
        }

        return default;
    }
}
