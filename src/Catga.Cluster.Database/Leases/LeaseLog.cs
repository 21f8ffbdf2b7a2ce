namespace Catga.Cluster.Database.Leases;

/// <summary>Event ids 4300 to 4399.</summary>
internal static partial class LeaseLog
{
    [LoggerMessage(EventId = 4300, Level = LogLevel.Warning,
        Message = "The leases cannot be read or changed, so this node can neither lead nor follow a leader. It tries "
            + "again until that works. The reason: {Reason}")]
    internal static partial void Failed(ILogger logger, string reason);

    [LoggerMessage(EventId = 4301, Level = LogLevel.Information, Message = "The leases can be read and changed again")]
    internal static partial void Recovered(ILogger logger);

    [LoggerMessage(EventId = 4302, Level = LogLevel.Warning,
        Message = "This node no longer leads, but it could not tell the others. They take over within {Lease}. The "
            + "reason: {Reason}")]
    internal static partial void NotReleased(ILogger logger, string reason, TimeSpan lease);

    [LoggerMessage(EventId = 4303, Level = LogLevel.Error,
        Message = "This node cannot take part in the cluster, because a process on {Machine} has the same name, "
            + "{NodeId}, and the address {Endpoint}. Give each node its own Cluster:NodeId if you set one, and "
            + "otherwise its own address in Cluster:LocalNodeEndpoint. If the other process has ended, this node takes "
            + "its place by itself")]
    internal static partial void NameIsTaken(ILogger logger, string nodeId, string machine, string endpoint);

    [LoggerMessage(EventId = 4304, Level = LogLevel.Warning,
        Message = "Etcd keeps more than {Count} old revisions, and each renewal of a lease adds one. Without "
            + "compaction, it becomes full, and nobody can write. Start etcd with --auto-compaction-retention=1h")]
    internal static partial void HistoryGrows(ILogger logger, long count);

    [LoggerMessage(EventId = 4305, Level = LogLevel.Warning,
        Message = "The database has refused a commit of this leader, because somebody has deleted or changed the row "
            + "'leader' of CatgaFences. This node ends its term, and the next election writes the row again")]
    internal static partial void FenceChanged(ILogger logger);
}
