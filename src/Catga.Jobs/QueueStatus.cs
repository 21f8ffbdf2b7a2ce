namespace Catga.Jobs;

/// <summary>The status of a queue.</summary>
public sealed record QueueStatus
{
    /// <summary>The queue name.</summary>
    public required string Name { get; init; }

    /// <summary>The number of waiting runs that have not failed before, including those due later.</summary>
    public long Waiting { get; init; }

    /// <summary>The number of runs waiting for a retry after a failure.</summary>
    public long Retried { get; init; }

    /// <summary>The number of runs in progress.</summary>
    public long Running { get; init; }

    /// <summary>The number of runs that have failed permanently and need manual action.</summary>
    public long Failed { get; init; }

    /// <summary>The number of waiting and retried runs that can start now, unless the queue is paused.</summary>
    public long Due { get; init; }

    /// <summary>The number of waiting and retried runs that are blocked by another run with the same key.</summary>
    public long Blocked { get; init; }

    /// <summary>When the next run became ready to start; null if no run is due.</summary>
    public DateTimeOffset? OldestDue { get; init; }

    /// <summary>Whether the queue is paused, so that none of its runs start.</summary>
    public bool IsPaused => PausedAt is not null;

    /// <summary>When the queue was paused; null if it is not paused.</summary>
    public DateTimeOffset? PausedAt { get; init; }

    /// <summary>When a pause from <see cref="CurrentRun.HoldQueue"/> ends; null if there is no such pause.</summary>
    public DateTimeOffset? HeldUntil { get; init; }

    /// <summary>Whether runs are due, but the queue's rate limit does not allow the next start yet.</summary>
    public bool IsThrottled { get; init; }

    /// <summary>Explains why due work is stuck; null if there is no problem.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether this process has no handler for any of the runs that are due.</summary>
    internal bool IsForOthers { get; init; }
}
