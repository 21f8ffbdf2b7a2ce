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

        if (cluster.Value.Members is [var first, _, ..])
            return DescribeList("Cluster:Members", first);
        return configuration is not null
            && DotNextSettingsCheck.FindMemberList(configuration, needsAddress: false) is { } list
                ? DescribeList(list.Path, list.GetChildren().First().Value)
                : null;
    }

    // An application can start one node alone, and add the listed ones itself. If only the first may, only one leads.
    private string? DescribeList(string path, string? first) =>
        Uri.TryCreate(first, UriKind.Absolute, out Uri? address) && Endpoints.Format(address) == engine.Status.Endpoint
            ? null
            : $"DotNext does not read the setting '{path}', {DotNextSettingsCheck.Consequence} that has the same "
                + "setup. Add the members to DotNext's configuration storage, or call AddDotNextEngine() instead. If "
                + "your code adds the members, list this node first, or turn off its coldStart.";
}
