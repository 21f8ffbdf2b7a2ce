using Catga.Cluster.Settings;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Logs the times that apply if the configured heartbeat interval is too long.</summary>
internal sealed class HeartbeatIntervalCheck(
    IOptions<RaftClusterConfiguration> cluster, ILogger<RaftClusterConfiguration>? logger = null) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        RaftClusterConfiguration settings = cluster.Value;
        if (logger is not null && settings.EffectiveHeartbeatInterval < settings.HeartbeatInterval)
        {
            SettingsLog.HeartbeatShortened(
                logger,
                settings.HeartbeatInterval.TotalMilliseconds,
                settings.ElectionTimeout.TotalMilliseconds,
                settings.EffectiveHeartbeatInterval.TotalMilliseconds);
        }

        return default;
    }
}
