using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Startup;

namespace Catga.Cluster.DotNext;

/// <summary>Reports a DotNext node that leads alone, although its settings list other nodes.</summary>
internal sealed class DotNextSetupCheck(
    IClusterEngine engine, IOptions<RaftClusterConfiguration> cluster, IConfiguration? configuration = null,
    DotNextClusterSetup? ownSetup = null) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (engine is DotNextEngine { StartsAlone: true } && FindMistake() is { } mistake)
            report.Add(WarningCode.DotNextSetupIgnored, mistake);
        return default;
    }

    private string? FindMistake()
    {
        if (ownSetup is not null)
            return DotNextSettingsCheck.FindIgnoredSetting(cluster.Value, configuration);

        string? list = cluster.Value.Members.Count > 1 ? "Cluster:Members"
            : configuration is null ? null
            : DotNextSettingsCheck.FindMemberList(configuration);
        return list is null
            ? null
            : $"DotNext does not read the setting '{list}', {DotNextSettingsCheck.Consequence} that has the same "
                + "setup. Add the members to DotNext's configuration storage, or call AddDotNextEngine() instead.";
    }
}
