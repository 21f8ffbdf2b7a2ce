namespace Catga.Cluster.Leases;

/// <summary>Named locks that a store frees when the session of their holder ends.</summary>
internal interface ISessionLocks
{
    /// <summary>The name of the lock of this process; null if the store has no such locks.</summary>
    long? Own { get; }

    /// <summary>Takes or keeps the lock of this process, in the session that changes the leases.</summary>
    /// <returns>False when the session cannot have it.</returns>
    Task<bool> TryHoldAsync(CancellationToken cancellationToken);

    /// <summary>Whether no session holds the lock of a process.</summary>
    Task<bool> IsFreeAsync(long process, CancellationToken cancellationToken);

    /// <summary>Whether a process is known to hold its lock in this database, and not in another one.</summary>
    Task<bool> IsHeldHereAsync(long process, CancellationToken cancellationToken);

    /// <summary>Records that a process has exited, so that its other work can be taken over at once.</summary>
    void RecordProcessExit(long process);
}
