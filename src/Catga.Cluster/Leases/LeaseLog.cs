namespace Catga.Cluster.Leases;

/// <summary>Event IDs 4300 to 4399.</summary>
internal static partial class LeaseLog
{
    [LoggerMessage(EventId = 4300, Level = LogLevel.Warning,
        Message = "This node cannot read or update the cluster leases, so it can neither lead nor follow a leader. It "
            + "will keep retrying. Reason: {Reason}")]
    internal static partial void Failed(ILogger logger, string reason);

    [LoggerMessage(EventId = 4301, Level = LogLevel.Information,
        Message = "This node can read and update the cluster leases again")]
    internal static partial void Recovered(ILogger logger);

    [LoggerMessage(EventId = 4302, Level = LogLevel.Warning,
        Message = "This node is no longer the leader, but it could not notify the other nodes. They take over within "
            + "{Lease}. Reason: {Reason}")]
    internal static partial void NotReleased(ILogger logger, string reason, TimeSpan lease);

    [LoggerMessage(EventId = 4303, Level = LogLevel.Error,
        Message = "This node cannot join the cluster because a process on {Machine} has the same name, {NodeId}, and "
            + "the address {Endpoint}. Give each node its own Cluster:NodeId if you set one, and otherwise its own "
            + "address in Cluster:LocalNodeEndpoint. If the other process has exited, this node takes its place "
            + "automatically")]
    internal static partial void NameIsTaken(ILogger logger, string nodeId, string machine, string endpoint);

    [LoggerMessage(EventId = 4304, Level = LogLevel.Warning,
        Message = "Catga cannot compact etcd, which will fill up and then reject all writes. {Reason} Start etcd with "
            + "--auto-compaction-retention=1h")]
    internal static partial void HistoryGrows(ILogger logger, string reason);

    [LoggerMessage(EventId = 4305, Level = LogLevel.Warning,
        Message = "The database rejected a commit from this leader because the 'leader' row in CatgaFences was deleted "
            + "or changed. This node ends its term, and the next election writes the row again")]
    internal static partial void FenceChanged(ILogger logger);

    [LoggerMessage(EventId = 4306, Level = LogLevel.Warning,
        Message = "This node gives up the leadership, because these nodes reject it and could not send it commands: "
            + "{Nodes}. Give it their Cluster:Secret, or separate leases if it does not belong to their cluster")]
    internal static partial void YieldsToRejecting(ILogger logger, string nodes);

    [LoggerMessage(EventId = 4307, Level = LogLevel.Error,
        Message = "This node keeps the leadership, because no other node has kept it, but these nodes reject it and "
            + "cannot send it commands: {Nodes}. Give all nodes the same Cluster:Secret")]
    internal static partial void LeadsAlthoughRejected(ILogger logger, string nodes);
}
