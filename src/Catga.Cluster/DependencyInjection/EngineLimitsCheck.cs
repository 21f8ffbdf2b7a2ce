using Catga.Cluster.Engines;
using Catga.Cluster.Settings;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Reports the settings and methods that the engine does not support.</summary>
internal sealed class EngineLimitsCheck(
    IClusterEngine engine, IServiceProvider services, ILogger<RaftClusterConfiguration>? logger = null) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (engine is not IHasLimits limited)
            return default;

        EngineLimit[] limits = [.. limited.FindLimits(new ClusterSettingsInUse(services))];
        foreach (EngineLimit limit in limits.Where(limit => limit.Warning is not null))
        {
            string text = $"The engine does not support {limit.Name}. {limit.Warning}";
            if (limit.IsRefused)
                report.Refuse(WarningFilter.Format(WarningCode.UnsupportedByEngine, text));
            else
                report.Add(WarningCode.UnsupportedByEngine, text);
        }

        string harmless = string.Join(", ", limits.Where(limit => limit.Warning is null).Select(limit => limit.Name));
        if (logger is not null && harmless.Length > 0)
            SettingsLog.UnsupportedByEngine(logger, harmless);
        return default;
    }
}
