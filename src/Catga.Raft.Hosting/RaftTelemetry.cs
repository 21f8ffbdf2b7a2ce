namespace Catga.Raft.Hosting;

/// <summary>The names of a node's metrics and tags. These names never change.</summary>
/// <remarks>With OpenTelemetry, call <c>AddMeter(RaftTelemetry.MeterName)</c>.</remarks>
public static class RaftTelemetry
{
    /// <summary>The name of the meter. All other metrics of the cluster belong to a meter with the same name.</summary>
    public const string MeterName = "Catga.Cluster";

    /// <summary>Counter: elections that this node has started. Tag: <see cref="Node"/>.</summary>
    public const string Elections = "catga.cluster.elections";

    /// <summary>
    /// Counter: messages from the leader that arrived more than one heartbeat interval late. Tag: <see cref="Node"/>.
    /// </summary>
    public const string LateHeartbeats = "catga.cluster.heartbeats.late";

    /// <summary>
    /// Histogram: the time from sending a heartbeat or entries to a member until its reply, in seconds. A member stores
    /// entries on its disk before it replies. Only the leader measures this. Tags: <see cref="Node"/> and
    /// <see cref="Member"/>.
    /// </summary>
    public const string ResponseTime = "catga.cluster.member.response_time";

    /// <summary>Gauge: the size of the log since the last snapshot, in bytes. Tag: <see cref="Node"/>.</summary>
    public const string LogSize = "catga.cluster.log.size";

    /// <summary>Counter: log writes to disk. One write can store many entries.</summary>
    public const string LogSyncs = "catga.cluster.log.syncs";

    /// <summary>Tag: the name of the node that reports the value.</summary>
    public const string Node = "catga.cluster.node.id";

    /// <summary>Tag: the name of the member that has replied.</summary>
    public const string Member = "catga.cluster.member.id";
}
