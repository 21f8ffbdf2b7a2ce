using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Cluster;
using Catga.Cluster.Locks;
using Catga.Dashboard.Jobs;
using Catga.Dashboard.Lists;
using Catga.Dashboard.Messages;
using Catga.Dashboard.Requests;

namespace Catga.Dashboard;

/// <summary>What the page shows. Parts that the application does not have are null, and the page hides them.</summary>
internal sealed record Snapshot
{
    /// <summary>The node that has created the snapshot.</summary>
    public required string Node { get; init; }

    /// <summary>The leader; null when no leader is known.</summary>
    public required string? Leader { get; init; }

    public required long Term { get; init; }

    /// <summary>The nodes; none if the application has no cluster.</summary>
    public required IReadOnlyList<Member> Members { get; init; }

    /// <summary>The last changes of the leader, oldest first.</summary>
    public required IReadOnlyList<LeaderChange> Changes { get; init; }

    /// <summary>The requests of all nodes since the last snapshot.</summary>
    public required RequestRateAndLatency Requests { get; init; }

    /// <summary>Those of them that were forwarded to the leader.</summary>
    public required RequestRateAndLatency Forwarded { get; init; }

    /// <summary>The requests of the last hour by their names; null if they are the same as before.</summary>
    public required IReadOnlyList<RequestStatisticsByName>? RequestsByName { get; init; }

    public required JobsState? Jobs { get; init; }

    /// <summary>Why the jobs cannot be read, such as a missing table; null if they can.</summary>
    public required string? JobsFailure { get; init; }

    public required QueuesState? Runs { get; init; }

    public IReadOnlyList<BulkAction> BulkActions { get; init; } = [];

    /// <summary>Why the runs cannot be counted; null if they can.</summary>
    public required string? RunsFailure { get; init; }

    /// <summary>Why the received messages cannot be read; null if they can.</summary>
    public required string? ReceivedFailure { get; init; }

    /// <summary>The sections that the application has, and whose data is missing or stale, such as "outbox".</summary>
    public required IReadOnlyList<string> Unknown { get; init; }

    /// <summary>The age of the oldest count of runs and messages. Large tables are counted less often.</summary>
    public required double CountedSecondsAgo { get; init; }

    /// <summary>Why the outbox cannot be read; null if it can.</summary>
    public required string? OutboxFailure { get; init; }

    /// <summary>Whether so many nodes have lost their data that only an operator can help.</summary>
    public required bool IsStateLost { get; init; }

    /// <summary>Whether there is no leader, because too few nodes respond to elect one.</summary>
    public required bool HasLostMajority { get; init; }

    /// <summary>A message that lists the members a new cluster waits for; null if it does not wait.</summary>
    public required string? MissingMembers { get; init; }

    public required OutboxState? Outbox { get; init; }

    public required IReadOnlyList<DeadLetter>? DeadLetters { get; init; }

    /// <summary>The received messages that could not be handled; null if the application receives none.</summary>
    public required FailedDeliverySummary? Received { get; init; }

    public required IReadOnlyList<HeldLock>? Locks { get; init; }

    public required KeyedTasks? KeyedTasks { get; init; }

    /// <summary>The keys claimed by each node; null if this node knows of no claims, or no leader responds.</summary>
    public required IReadOnlyList<ClaimsOfNode>? Claims { get; init; }

    /// <summary>The names of the singleton tasks that have returned on the leader, so that no node runs them.</summary>
    public required IReadOnlyList<string> EndedTasks { get; init; }

    /// <summary>The names of the singleton tasks that other processes have, but the leader lacks.</summary>
    public required IReadOnlyList<string> UnrunTasks { get; init; }
}

/// <summary>A node of the cluster.</summary>
/// <param name="Name">The name of the node; its address before it has connected for the first time.</param>
/// <param name="Address">The address at which a browser reaches the node.</param>
/// <param name="Kind">What the node does in the cluster.</param>
/// <param name="Role">The role of the node in its term; null when the node does not respond.</param>
/// <param name="Term">The term that the node knows.</param>
/// <param name="Behind">The number of log entries that the node does not have yet; null when this is not known.</param>
/// <param name="IsDrained">Whether the node takes no keys and does not lead.</param>
internal sealed record Member(
    string Name, string Address, MemberRole Kind, ClusterRole? Role, long? Term, long? Behind, bool IsDrained);

/// <summary>A change of the leader, and when this node noticed it. The leader is null if it was lost.</summary>
internal sealed record LeaderChange(DateTimeOffset At, string? Leader, long Term);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(Snapshot))]
internal sealed partial class SnapshotJson : JsonSerializerContext;
