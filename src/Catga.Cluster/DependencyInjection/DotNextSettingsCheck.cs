using Catga.Cluster.Engines;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Reports an embedded Raft node that leads alone, although the application has set up DotNext.</summary>
/// <remarks>Such an application may not reference Catga's package for DotNext, so this check uses only names.</remarks>
internal sealed class DotNextSettingsCheck(
    IServiceCollection services, IClusterEngine engine, RaftClusterConfiguration cluster, IConfiguration? configuration)
    : IStartupCheck
{
    public const string Consequence = "so this node leads a cluster of one, as does every other node";

    private const string AddressKey = "publicEndPoint";

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (engine is not EmbeddedRaft || !FormsClusterOfOne(cluster))
            return default;

        if (services.Any(IsDotNextCluster))
        {
            report.Add(
                WarningCode.DotNextSetupIgnored,
                $"The application runs a DotNext cluster, but Catga does not use it, {Consequence}. Call "
                + "UseDotNextCluster() from the package Catga.Cluster.DotNext. If this node is meant to run alone, "
                + "list its own address in Cluster:Members.");
        }
        else if (FindIgnoredSetting(cluster, configuration) is { } mistake)
        {
            report.Add(WarningCode.DotNextSetupIgnored, mistake);
        }

        return default;
    }

    public static bool IsDotNextCluster(ServiceDescriptor service) => service.ServiceType.FullName
        is "DotNext.Net.Cluster.Consensus.Raft.IRaftCluster" or "DotNext.Net.Cluster.Consensus.Raft.RaftCluster";

    /// <summary>Describes a setting of DotNext in place of <c>Cluster:Members</c>, or returns null.</summary>
    public static string? FindIgnoredSetting(RaftClusterConfiguration cluster, IConfiguration? configuration) =>
        configuration is not null && FormsClusterOfOne(cluster)
        && FindMemberList(configuration, needsAddress: true) is { } found
            ? $"Catga does not read DotNext's setting '{found.Path}', {Consequence}. Set Cluster:LocalNodeEndpoint "
                + "and Cluster:Members."
            : null;

    /// <summary>Returns a list of several nodes in the settings of DotNext, or null.</summary>
    /// <param name="configuration">DotNext's settings are at its root, or beside the node's address.</param>
    /// <param name="needsAddress">Whether a list without that address can be the application's own setting.</param>
    public static IConfigurationSection? FindMemberList(
        IConfiguration configuration, bool needsAddress) => configuration
        .AsEnumerable()
        .Where(setting => $":{setting.Key}".EndsWith($":{AddressKey}", StringComparison.OrdinalIgnoreCase))
        .Select(setting => $"{setting.Key[..^AddressKey.Length]}members")
        .Concat(needsAddress ? [] : ["members"])
        .Select(configuration.GetSection)
        .FirstOrDefault(list => list.GetChildren().Count(IsAddress) > 1);

    private static bool FormsClusterOfOne(RaftClusterConfiguration cluster) =>
        cluster is { Members.Count: 0, JoinsExisting: false, Observer: false };

    private static bool IsAddress(IConfigurationSection member) =>
        Uri.TryCreate(member.Value, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https";
}
