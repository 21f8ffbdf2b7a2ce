using Catga.Raft.Hosting;

namespace Catga.Cluster.Telemetry;

/// <summary>The names of the cluster's metrics, activities and tags. These names never change.</summary>
/// <remarks>
/// The meter also includes the embedded Raft metrics, whose names are in <see cref="RaftTelemetry"/>. The outbox
/// counters belong to the <see cref="Catga.Telemetry.CatgaTelemetry.MeterName"/> meter.
/// </remarks>
public static class ClusterTelemetry
{
    /// <summary>The name of the meter.</summary>
    public const string MeterName = RaftTelemetry.MeterName;

    /// <summary>
    /// Histogram: the time from forwarding a command to receiving the leader's response, in seconds, including all
    /// attempts. Tags: <see cref="RequestName"/> and <see cref="Outcome"/>.
    /// </summary>
    public const string ForwardDuration = "catga.cluster.forward.duration";

    /// <summary>Counter: new leaders that this node has observed, including itself. Tag: <see cref="Node"/>.</summary>
    public const string LeaderChanges = "catga.cluster.leader.changes";

    /// <summary>
    /// Gauge: how long this node has been without a leader, in seconds; 0 while it knows one. Tag: <see cref="Node"/>.
    /// </summary>
    public const string LeaderAbsence = "catga.cluster.leader.absence";

    /// <summary>
    /// Gauge: the size of this node's folder in <c>Cluster:PersistentStatePath</c>, in bytes. Tag: <see cref="Node"/>.
    /// </summary>
    public const string StateSize = "catga.cluster.state.size";

    /// <summary>
    /// Gauge: the time until a certificate that this node presents to other nodes expires, in seconds. It is negative
    /// after that. Tags: <see cref="Node"/> and <see cref="CertificateUsage"/>.
    /// </summary>
    public const string CertificateValidity = "catga.cluster.certificate.validity";

    /// <summary>Tag: <c>server</c> or <c>client</c>.</summary>
    public const string CertificateUsage = "catga.cluster.certificate.usage";

    /// <summary>
    /// Gauge: 1 for each singleton task that has returned on the leader, so that no node runs it. Tags:
    /// <see cref="Node"/> and <see cref="TaskName"/>.
    /// </summary>
    public const string EndedTask = "catga.cluster.task.ended";

    /// <summary>
    /// Counter: singleton and keyed tasks that failed and will be restarted. Tags: <see cref="Node"/> and
    /// <see cref="TaskName"/>.
    /// </summary>
    public const string TaskRestarts = "catga.cluster.task.restarts";

    /// <summary>
    /// Gauge: keys that are not paused, and that no node runs or whose task keeps failing. Each node that has the task
    /// reports the number for the whole cluster. Tags: <see cref="Node"/> and <see cref="TaskName"/>.
    /// </summary>
    public const string UnservedKeys = "catga.cluster.keys.unserved";

    /// <summary>Tag: the name of a singleton task or keyed task.</summary>
    public const string TaskName = "catga.cluster.task.name";

    /// <summary>
    /// Gauge: the keys that this node owns through claims. Tags: <see cref="Node"/> and <see cref="ClaimName"/>.
    /// </summary>
    public const string ActiveClaims = "catga.cluster.claims.active";

    /// <summary>
    /// Counter: claims that have ended, including those that never got their key, unless <c>ClaimAsync</c> failed.
    /// Tags: <see cref="Node"/>, <see cref="ClaimName"/> and <see cref="ClaimEndReason"/>.
    /// </summary>
    public const string EndedClaims = "catga.cluster.claims.ended";

    /// <summary>Tag: the name under which <c>AddKeyClaims</c> has registered the claims.</summary>
    public const string ClaimName = "catga.cluster.claim.name";

    /// <summary>
    /// Tag: <c>disposed</c>, <c>replaced</c>, <c>expired</c>, <c>node_stopping</c>, <c>node_drained</c> or
    /// <c>fenced</c>.
    /// </summary>
    public const string ClaimEndReason = "catga.cluster.claim.end_reason";

    /// <summary>
    /// Gauge: pending messages in the replicated store's outbox. All nodes report the same number. Tag:
    /// <see cref="Node"/>.
    /// </summary>
    public const string OutboxPending = "catga.cluster.outbox.pending";

    /// <summary>Gauge: messages that could not be published. Tag: <see cref="Node"/>.</summary>
    public const string OutboxDeadLetters = "catga.cluster.outbox.dead_letters";

    /// <summary>
    /// Gauge: the fraction of <c>StoreOptions.MaxStoreBytes</c> that the replicated store uses, from 0 to 1. Tag:
    /// <see cref="Node"/>.
    /// </summary>
    public const string StoreUtilization = "catga.cluster.store.utilization";

    /// <summary>
    /// Activity: a command that one node sends to another. The request name is appended, as in
    /// <c>forward PlaceOrder</c>. The sender records a client activity, and the receiver records a server activity.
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
