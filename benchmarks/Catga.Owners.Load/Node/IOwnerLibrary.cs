namespace Catga.Owners.Load.Node;

/// <summary>The operations that are measured, on one node of Catga or Orleans.</summary>
internal interface IOwnerLibrary
{
    NodeReadiness Status { get; }

    /// <summary>Claims a key, or activates its grain.</summary>
    /// <param name="key">A key that has no owner.</param>
    /// <param name="mustBeLocal">Whether this node must become the owner. A claim is always local.</param>
    Task<HeldKey> AcquireAsync(string key, bool mustBeLocal);

    /// <summary>Calls an empty handler on the owner of a key.</summary>
    /// <returns>The process ID of the owner; null if the call has failed.</returns>
    ValueTask<int?> CallAsync(string key, CancellationToken cancellationToken);

    /// <summary>Counts the fencing tokens of keys in the database or the replicated store.</summary>
    Task<int> CountFencesAsync(CancellationToken cancellationToken);
}

/// <summary>The state of a node during startup.</summary>
/// <param name="IsReady">Whether the node has joined its cluster.</param>
/// <param name="IsLeader">Whether the node is the leader. Orleans has none.</param>
internal sealed record NodeReadiness(bool IsReady, bool IsLeader);

/// <summary>A key that a node owns.</summary>
/// <param name="ReleaseAsync">Disposes the claim, or deactivates the grain.</param>
/// <param name="Lost">Canceled when the claim ends.</param>
internal sealed record HeldKey(Func<ValueTask> ReleaseAsync, CancellationToken Lost);
