using Catga.Cluster.Engines;

namespace Catga.Cluster.DotNext;

/// <summary>Lists the settings and methods that do not work with DotNext.</summary>
internal static class DotNextLimits
{
    private const string NoDemotion = "A failed member keeps its vote. To remove such members, register a failure "
        + "detector of DotNext, as docs/reference/engines.md describes.";

    private const string CouldLead = "This node could lead. Turn on DotNext's own Standby setting.";

    public static IEnumerable<EngineLimit> OfEveryCluster(ClusterSettingsInUse settings) =>
    [
        .. settings.Ignore("NodeId", "Lease", "QuickTakeover", "Etcd", "Raft", "Membership:MinVoters"),
        .. settings.Warn("Membership:DemoteAfter", NoDemotion),
        .. settings.Ignore<IFailureDetector>(NoDemotion),
        new("IClusterCoordinator.HandOverAsync(nodeId)"),
    ];

    public static IEnumerable<EngineLimit> WithoutPersistentLog(ClusterSettingsInUse settings) =>
    [
        new("IClusterLocks"),
        new("IKeyClaims"),
        new("IClusterControl.MoveKeyAsync"),
        new("IClusterControl.PauseKeyAsync"),
        new("IClusterControl.ResumeKeyAsync"),
        new("IClusterMembership.AddAsync"),
        new("IClusterMembership.RemoveAsync"),
        .. settings.Warn("JoinsExisting", DotNextMembership.NeedsPersistentLog),
        .. WarnOfDiscovery(settings, DotNextMembership.NeedsPersistentLog),
    ];

    public static IEnumerable<EngineLimit> OfOwnCluster(ClusterSettingsInUse settings) =>
    [
        .. settings.Warn(
            "Observer",
            "Every member of a DotNext cluster votes, so this node learns of a leader only if the others list it. "
            + "Set Cluster:Standby instead."),
        .. settings.Values.HasNoServer
            ? [new("a worker without HTTP", "It never learns of a leader. Use the database engine, or add a server.")]
            : Array.Empty<EngineLimit>(),
    ];

    public static IEnumerable<EngineLimit> OfExistingCluster(
        ClusterSettingsInUse settings, bool isStandby, IDictionary<string, string> metadata) =>
    [
        .. settings.Overwrite("LocalNodeEndpoint", "ElectionTimeout", "HeartbeatInterval"),
        .. settings.Ignore("Members", "PersistentStatePath", "KeepMembersInMemory"),
        .. settings.Warn("JoinsExisting", "Nothing adds this node. Use DotNext's ClusterMemberAnnouncer instead."),
        .. isStandby ? [] : settings.Refuse("Standby", CouldLead),
        .. isStandby ? settings.Warn("Observer", "This node votes.") : settings.Refuse("Observer", CouldLead),
        .. settings.Values.Metadata.Except(metadata).Any()
            ? settings.Warn("Metadata", "Other nodes do not see it. Use DotNext's Metadata setting instead.")
            : [],
    ];

    public static IEnumerable<EngineLimit> OfTcp(ClusterSettingsInUse settings, bool acceptsAnyone) =>
    [
        new("IClusterMembership.AddAsync"),
        .. WarnOfDiscovery(settings, DotNextMembership.NeedsTcpAddress),
        .. acceptsAnyone
            ? settings.Refuse(
                "AllowedNetworks",
                "DotNext's TCP port would accept callers from all networks. Require client certificates in "
                + "TcpConfiguration.SslOptions. If a firewall protects the ports, remove the setting instead.")
            : settings.Warn("AllowedNetworks", "The setting applies to HTTP, but not to DotNext's TCP port."),
    ];

    private static IEnumerable<EngineLimit> WarnOfDiscovery(ClusterSettingsInUse settings, string warning) =>
    [
        .. settings.Warn("Membership:ReloadMembers", warning),
        .. settings.Warn("Membership:DnsService", warning),
        .. settings.Ignore<IMemberSource>(warning),
    ];
}
