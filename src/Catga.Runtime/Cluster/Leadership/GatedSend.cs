using Catga.Execution;

namespace Catga.Cluster.Leadership;

/// <summary>A request that <see cref="ClusterGate"/> routes, and the rest of its chain.</summary>
internal readonly record struct GatedSend<TRequest, TNext>(
    TRequest Request, TNext Next, WrappedMessage? Wrapped, Type Type, CommandContext Context, bool CanForward)
{
    /// <summary>Whether the leader treats the request as if a follower had forwarded it.</summary>
    internal bool IsSeparate { get; init; }

    /// <summary>Whether a second send on the leader with the same ID gets the first reply.</summary>
    internal bool HasId { get; init; }
}
