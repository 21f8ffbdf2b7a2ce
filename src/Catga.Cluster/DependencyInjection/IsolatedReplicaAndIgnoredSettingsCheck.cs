using Catga.Cluster.Engines;
using Catga.Settings;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Reports at startup if replicas would not find each other, or cluster settings are ignored.</summary>
internal sealed class IsolatedReplicaAndIgnoredSettingsCheck(
    IOptions<RaftClusterConfiguration> cluster, IClusterEngine engine, SharedDatabaseMarker? database = null)
    : IStartupCheck
{
    /// <summary>Says what elects the leader.</summary>
    public static string Describe(IServiceProvider services)
    {
        IClusterEngine engine = services.GetRequiredService<IClusterEngine>();
        RaftClusterConfiguration settings = services.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
        string name = engine is EmbeddedRaft ? "the embedded Raft" : engine.GetType().Name;
        return $"{name} elects the leader, and this node "
            + (settings.IsAlone ? "is the only one"
                : settings.HasNoServer ? "has no HTTP server"
                : $"is at {settings.LocalNodeEndpoint}")
            + ((settings.Standby || settings.Observer) && !IgnoresRole(engine, services) ? " and never leads" : "");
    }

    private static bool IgnoresRole(IClusterEngine engine, IServiceProvider services) =>
        engine is IHasLimits limited && limited.FindLimits(new ClusterSettingsInUse(services))
            .Any(limit => limit.Name is "Cluster:Standby" or "Cluster:Observer");

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (cluster.Value.UnknownSettings.Count > 0)
        {
            report.Add(
                WarningCode.InvalidSetting, SettingsCheck.DescribeUnknown(cluster.Value.UnknownSettings));
        }

        if (database is not null && engine is EmbeddedRaft && cluster.Value.IsAlone)
        {
            report.Add(
                WarningCode.EveryReplicaLeads,
                "This node makes itself the leader, and so would every other replica with the same database. Jobs and "
                + "messages could then take effect twice. Call "
                + $"{(report.Call is null ? "AddDatabaseEngine()" : "UseLeader() instead of AddCatgaCluster()")}, so "
                + "that the database elects the leader.");
        }

        if (database?.ElectsLeader == true && cluster.Value.Members.Count > 0)
        {
            report.Add(
                WarningCode.UnsupportedByEngine,
                "Cluster:Members has no effect, because the database elects the leader. To keep the embedded Raft "
                + $"engine, call AddCatgaCluster() before {report.Call}.");
        }

        return default;
    }
}
