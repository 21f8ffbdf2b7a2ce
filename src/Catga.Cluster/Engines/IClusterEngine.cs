using System.Text.Json.Serialization;

namespace Catga.Cluster.Engines;

/// <summary>
/// Elects the leader of the cluster. The rest of this package uses every engine through this interface.
/// </summary>
/// <remarks>
/// The embedded Raft is the default engine, and <c>AddClusterEngine</c> registers another one. Every engine has to pass
/// the tests of <c>EngineContract</c>.
/// </remarks>
public interface IClusterEngine
{
    /// <summary>What this node knows about its cluster at one moment. The properties always match each other.</summary>
    EngineStatus Status { get; }

    /// <summary>The leadership of this node; null when it does not lead now.</summary>
    /// <remarks>
    /// Each read compares the clock. If a process was paused for too long, the first read after the pause returns null,
    /// even if no timer has fired yet.
    /// </remarks>
    EngineLeadership? Leadership { get; }

    /// <summary>Why terms and fencing tokens of this engine can fall; null when they rise over all restarts.</summary>
    string? FencingRefusal { get; }

    /// <summary>Calls back after <see cref="Status"/> or <see cref="Leadership"/> has changed.</summary>
    /// <param name="changed">
    /// Reads the new values itself. Several changes may share a call, and calls may come from several threads at once.
    /// </param>
    /// <returns>Disposing it ends the calls.</returns>
    IDisposable OnChanged(Action changed);

    /// <summary>Asks a majority of the nodes whether this node still leads. This must not depend on clocks.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>
    /// The leadership, which a majority has confirmed after the call began; null when this node does not lead.
    /// </returns>
    ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken);

    /// <summary>Ends the leadership of this node, so that another node is elected.</summary>
    /// <param name="successor">The name of the next leader; null to allow any node.</param>
    /// <param name="cancellationToken">Ends the wait, but not a transfer that has begun.</param>
    /// <returns>Null when this node no longer leads; otherwise the reason.</returns>
    ValueTask<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken);

    /// <summary>Creates a fencing token that is greater than all earlier ones, also those of other leaders.</summary>
    /// <remarks>Do not call this method if <see cref="FencingRefusal"/> contains a reason.</remarks>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>The token; null when a majority did not confirm that this node leads.</returns>
    ValueTask<FencingToken?> NextFencingTokenAsync(CancellationToken cancellationToken);

    /// <summary>Changes the members of the cluster. Only the leader can do this.</summary>
    /// <param name="change">What happens to the member.</param>
    /// <param name="member">The address of a node to add; otherwise the name of a member.</param>
    /// <param name="cancellationToken">Ends the wait, but not necessarily the change.</param>
    /// <returns>Null when the members are as requested; otherwise the reason.</returns>
    ValueTask<CatgaError?> ChangeMemberAsync(
        MemberChange change, string member, CancellationToken cancellationToken) =>
        new(CatgaError.Invalid($"{GetType().Name} cannot change the members while the cluster runs."));

    /// <summary>Waits until this node has all data that was committed when the call began.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>Null when the node has the data, or when the engine keeps none; otherwise the reason.</returns>
    ValueTask<CatgaError?> CatchUpAsync(CancellationToken cancellationToken) => default;
}

/// <summary>A change of one member.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MemberChange>))]
public enum MemberChange
{
    /// <summary>A node becomes a member.</summary>
    Add,

    /// <summary>A member leaves the cluster.</summary>
    Remove,

    /// <summary>A member loses its vote until it has returned and caught up.</summary>
    Demote,
}

/// <summary>
/// A period in which a node leads. When it has ended, the node can only begin a new one, even in the same term.
/// </summary>
/// <param name="Term">The term. Each term has at most one leader.</param>
/// <param name="Lost">Cancelled when the node stops leading.</param>
public readonly record struct EngineLeadership(long Term, CancellationToken Lost);

/// <summary>What a node knows about its cluster at one moment.</summary>
public sealed record EngineStatus
{
    /// <summary>The name of this node.</summary>
    public required string NodeId { get; init; }

    /// <summary>The address at which the other nodes reach this one, such as <c>http://node1:5000</c>.</summary>
    public required string Endpoint { get; init; }

    /// <summary>
    /// The role of this node in its term. <see cref="ClusterRole.Leader"/> means that it was elected; it may have been
    /// replaced since.
    /// </summary>
    public required ClusterRole Role { get; init; }

    /// <summary>The term that this node knows of; zero before the first election.</summary>
    public required long Term { get; init; }

    /// <summary>The name of the leader, which may be this node; null when no leader is known.</summary>
    public string? LeaderNodeId { get; init; }

    /// <summary>The address of the leader; null when no leader is known.</summary>
    public string? LeaderEndpoint { get; init; }

    /// <summary>
    /// Why this node knows no leader, as a complete sentence; null when the engine has nothing to say about it.
    /// Everybody can read it in the health check.
    /// </summary>
    public string? Problem { get; init; }

    /// <summary>Names data that this node has left behind; null if there is none.</summary>
    internal string? LeftBehind { get; init; }

    /// <summary>The nodes of the cluster; before it is formed, the configured ones.</summary>
    public required IReadOnlyList<ClusterMember> Members { get; init; }

    /// <summary>The last log entry that this node knows to be committed; zero for an engine without a log.</summary>
    public long CommitIndex { get; init; }

    /// <summary>Whether so many nodes have lost their data that only an operator can help.</summary>
    public bool IsStateLost { get; init; }

    /// <summary>Whether the node has left the cluster because of a fatal error. Its process then stops.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Whether the disk of the node has not answered for a long time, so that it can store nothing.</summary>
    public bool IsDiskHanging { get; init; }
}
