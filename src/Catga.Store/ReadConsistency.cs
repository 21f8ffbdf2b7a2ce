namespace Catga.Store;

/// <summary>Specifies how up to date the data returned by a read must be.</summary>
public enum ReadConsistency
{
    /// <summary>
    /// The data contains all changes that were committed before the call. A quorum confirms this. Works on every node.
    /// </summary>
    Linearizable = 0,

    /// <summary>
    /// The same as <see cref="Linearizable"/>, but the leader does not contact the other nodes while its lease is
    /// valid. This is safe if no clock in the cluster runs more than 10% faster than another.
    /// </summary>
    Lease = 1,

    /// <summary>
    /// The data currently on this node, which may be stale. Works even if the other nodes are unreachable.
    /// </summary>
    Local = 2,
}

/// <summary>
/// Lets the handler of a query read from the store with <see cref="ReadConsistency.Linearizable"/>. On an assembly, the
/// attribute applies to all handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(LinearizableReadBehavior<,>), Order = BehaviorOrder.Transaction)]
public sealed class LinearizableReadAttribute : Attribute;

/// <summary>
/// Lets the handler of a query read from the store with <see cref="ReadConsistency.Lease"/>. On an assembly, the
/// attribute applies to all handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(LeaseReadBehavior<,>), Order = BehaviorOrder.Transaction)]
public sealed class LeaseReadAttribute : Attribute;

/// <summary>
/// Lets the handler of a query read from the store with <see cref="ReadConsistency.Local"/>. On an assembly, the
/// attribute applies to all handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(LocalReadBehavior<,>), Order = BehaviorOrder.Transaction)]
public sealed class LocalReadAttribute : Attribute;
