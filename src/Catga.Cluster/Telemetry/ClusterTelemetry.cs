using Catga.Raft.Hosting;

namespace Catga.Cluster.Telemetry;

/// <summary>The names of the metrics, activities and tags of the cluster. They never change.</summary>
/// <remarks>
/// The meter also has the metrics of the embedded Raft, whose names are in <see cref="RaftTelemetry"/>. The counters of
/// the outbox belong to the meter <see cref="Catga.Telemetry.CatgaTelemetry.MeterName"/>.
/// </remarks>
public static class ClusterTelemetry
{
    /// <summary>The name of the meter.</summary>
    public const string MeterName = RaftTelemetry.MeterName;

    /// <summary>
    /// Histogram: the time from sending a command to the leader until its answer, in seconds, with all attempts. Tags:
    /// <see cref="RequestName"/> and <see cref="Outcome"/>.
    /// </summary>
    public const string ForwardDuration = "catga.cluster.forward.duration";

    /// <summary>Counter: new leaders that this node has noticed, including itself. Tag: <see cref="Node"/>.</summary>
    public const string LeaderChanges = "catga.cluster.leader.changes";

    /// <summary>
    /// Gauge: 1 for each singleton task that has returned on the leader, so that no node runs it. Tags:
    /// <see cref="Node"/> and <see cref="TaskName"/>.
    /// </summary>
    public const string EndedTask = "catga.cluster.task.ended";

    /// <summary>Tag: the name of a singleton task.</summary>
    public const string TaskName = "catga.cluster.task.name";

    /// <summary>
    /// Gauge: messages that wait in the outbox of the replicated store. All nodes report the same number. Tag:
    /// <see cref="Node"/>.
    /// </summary>
    public const string OutboxPending = "catga.cluster.outbox.pending";

    /// <summary>Gauge: messages that could not be published. Tag: <see cref="Node"/>.</summary>
    public const string OutboxDeadLetters = "catga.cluster.outbox.dead_letters";

    /// <summary>
    /// Gauge: how much of <c>StoreOptions.MaxStoreBytes</c> the replicated store uses, from 0 to 1. Tag:
    /// <see cref="Node"/>.
    /// </summary>
    public const string StoreUtilization = "catga.cluster.store.utilization";

    /// <summary>
    /// Activity: a command that one node sends to another. The name of the request follows, as in
    /// <c>forward PlaceOrder</c>. The sender and the receiver each record one, with the kinds client and server.
    /// </summary>
    public const string ForwardActivity = "forward";

    /// <summary>Tag: the registered name of the request.</summary>
    public const string RequestName = Catga.Telemetry.CatgaTelemetry.RequestName;

    /// <summary>
    /// Tag: <c>answered</c> (the handler succeeded), <c>failed</c> (the handler returned an error),
    /// <c>not_executed</c>, <c>unknown</c>, or <c>cancelled</c> (by the caller; the command may have run).
    /// </summary>
    public const string Outcome = Catga.Telemetry.CatgaTelemetry.Outcome;

    /// <summary>Tag: the name of the node that reports the value.</summary>
    public const string Node = RaftTelemetry.Node;
}
