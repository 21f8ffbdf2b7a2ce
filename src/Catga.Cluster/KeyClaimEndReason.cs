namespace Catga.Cluster;

/// <summary>Why a <see cref="KeyClaim"/> has ended.</summary>
/// <remarks>
/// Let a device reconnect after every reason except <see cref="Replaced"/>, including reasons that are added later.
/// </remarks>
public enum KeyClaimEndReason
{
    /// <summary>The application disposed the claim.</summary>
    Disposed,

    /// <summary>
    /// A newer claim on this or another node asked for the key. If the device reconnects, it replaces that claim.
    /// </summary>
    Replaced,

    /// <summary>
    /// No leader renewed the lock in time, for example during an outage or a process pause. Another node can have the
    /// key by now.
    /// </summary>
    Expired,

    /// <summary>This node is stopping.</summary>
    NodeStopping,

    /// <summary>This node is drained, and <see cref="KeyedTaskOptions.ClaimDrainRate"/> is set.</summary>
    NodeDrained,

    /// <summary>The database no longer has the claim's fencing token, for example after a failover.</summary>
    Fenced,
}
