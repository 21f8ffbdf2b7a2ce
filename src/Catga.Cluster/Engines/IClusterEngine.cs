using System.Text.Json.Serialization;

namespace Catga.Cluster.Engines;

/// <summary>Elects the cluster leader. The rest of this package accesses every engine through this interface.</summary>
/// <remarks>
/// Embedded Raft is the default engine. Use <c>AddClusterEngine</c> to register another one. Every engine must pass the
/// <c>EngineContract</c> tests.
/// </remarks>
public interface IClusterEngine
{
    /// <summary>A consistent snapshot of this node's view of the cluster.</summary>
    EngineStatus Status { get; }

    /// <summary>This node's leadership, or null if it is not currently the leader.</summary>
    /// <remarks>
    /// Each read checks the clock. If the process was paused for too long, the first read after the pause returns null,
    /// even if no timer has fired yet.
    /// </remarks>
    EngineLeadership? Leadership { get; }

    /// <summary>
    /// The reason why this engine's terms and fencing tokens can decrease, or null if they always increase, even across
    /// restarts.
    /// </summary>
    string? FencingRefusal { get; }

    /// <summary>
    /// Registers a callback that runs after <see cref="Status"/> or <see cref="Leadership"/> changes.
    /// </summary>
    /// <param name="changed">
    /// The callback, which must read the new values itself. One call can cover several changes, and calls can run
    /// concurrently on several threads.
    /// </param>
    /// <returns>An object that unregisters the callback when disposed.</returns>
    IDisposable OnChanged(Action changed);

    /// <summary>
    /// Confirms with a majority of the nodes that this node is still the leader. Implementations must not depend on
    /// clocks.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>
    /// The leadership, confirmed by a majority after the call began, or null if this node is not the leader.
    /// </returns>
    ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken);

    /// <summary>Gives up leadership so that another node is elected.</summary>
    /// <param name="successor">The name of the next leader; null to allow any node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a transfer that has begun.</param>
    /// <returns>Null if this node is no longer the leader; otherwise, the error.</returns>
    ValueTask<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken);

    /// <summary>
    /// Creates a fencing token that is greater than all earlier tokens, including those of other leaders.
    /// </summary>
    /// <remarks>Do not call this method if <see cref="FencingRefusal"/> contains a reason.</remarks>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The token, or null if a majority did not confirm that this node is the leader.</returns>
    ValueTask<FencingToken?> NextFencingTokenAsync(CancellationToken cancellationToken);

    /// <summary>Changes the cluster membership. Only the leader can do this.</summary>
    /// <param name="change">The change to apply.</param>
    /// <param name="member">The node's address when adding it; otherwise, the member's name.</param>
    /// <param name="cancellationToken">Cancels the wait, but not necessarily the change.</param>
    /// <returns>Null if the membership is as requested; otherwise, the error.</returns>
    ValueTask<CatgaError?> ChangeMemberAsync(
        MemberChange change, string member, CancellationToken cancellationToken) =>
        new(CatgaError.Invalid($"{GetType().Name} cannot change the members while the cluster is running."));

    /// <summary>Waits until this node has all data that was committed when the call began.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>Null if the node has the data or the engine stores no data; otherwise, the error.</returns>
    ValueTask<CatgaError?> CatchUpAsync(CancellationToken cancellationToken) => default;
}

/// <summary>Specifies a change to one cluster member.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MemberChange>))]
public enum MemberChange
{
    /// <summary>Adds a node as a member.</summary>
    Add,

    /// <summary>Removes a member from the cluster.</summary>
    Remove,

    /// <summary>Revokes a member's vote until it reconnects and catches up.</summary>
    Demote,
}

/// <summary>
/// A period during which a node is the leader. An ended period never resumes; the node can only begin a new one, even
/// in the same term.
/// </summary>
/// <param name="Term">The term. Each term has at most one leader.</param>
/// <param name="Lost">Canceled when the node stops leading.</param>
public readonly record struct EngineLeadership(long Term, CancellationToken Lost);

/// <summary>A snapshot of a node's view of its cluster.</summary>
public sealed record EngineStatus
{
    /// <summary>The name of this node.</summary>
    public required string NodeId { get; init; }

    /// <summary>The address at which the other nodes reach this one, such as <c>http://node1:5000</c>.</summary>
    public required string Endpoint { get; init; }

    /// <summary>
    /// This node's role in its term. <see cref="ClusterRole.Leader"/> means that the node was elected; it may have been
    /// replaced since.
    /// </summary>
    public required ClusterRole Role { get; init; }

    /// <summary>The latest term known to this node; zero before the first election.</summary>
    public required long Term { get; init; }

    /// <summary>The name of the leader, which may be this node; null when no leader is known.</summary>
    public string? LeaderNodeId { get; init; }

    /// <summary>The address of the leader; null when no leader is known.</summary>
    public string? LeaderEndpoint { get; init; }

    /// <summary>
    /// A complete sentence that explains why this node knows no leader, or null if the engine has no explanation. The
    /// health check shows this text to all callers.
    /// </summary>
    public string? Problem { get; init; }

    /// <summary>Describes data left behind under an earlier node name or address; null if there is none.</summary>
    internal string? UnusedNodeFolderWarning { get; init; }

    /// <summary>The cluster members, or the configured members if the cluster has not formed yet.</summary>
    public required IReadOnlyList<ClusterMember> Members { get; init; }

    /// <summary>The last log entry that this node knows to be committed; zero for an engine without a log.</summary>
    public long CommitIndex { get; init; }

    /// <summary>Whether so many nodes have lost their data that an operator must intervene.</summary>
    public bool IsStateLost { get; init; }

    /// <summary>Whether the node has left the cluster because of a fatal error. Its process then stops.</summary>
    public bool HasFailed { get; init; }

    /// <summary>
    /// Whether the node's disk has been unresponsive for a long time, so that the node cannot store anything.
    /// </summary>
    public bool IsDiskHanging { get; init; }

    /// <summary>Whether files of the running node were deleted or replaced.</summary>
    internal bool AreFilesLost { get; init; }

    /// <summary>The number of missing log entries if the node is behind for a long time; otherwise zero.</summary>
    internal long EntriesBehind { get; init; }
}
