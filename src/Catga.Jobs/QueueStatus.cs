namespace Catga.Jobs;

/// <summary>How the work in a queue stands.</summary>
public sealed record QueueStatus
{
    /// <summary>The name of the queue; empty for the jobs and delayed commands that are in no queue.</summary>
    public required string Name { get; init; }

    /// <summary>The runs that wait and have not failed before, also those for a later time.</summary>
    public long Waiting { get; init; }

    /// <summary>The runs that wait for another attempt after a failure.</summary>
    public long Retried { get; init; }

    /// <summary>The runs whose handlers run.</summary>
    public long Running { get; init; }

    /// <summary>The runs that have failed permanently, and wait for the decision of a person.</summary>
    public long Failed { get; init; }

    /// <summary>How many of the waiting and retried runs could begin now, unless the queue is paused.</summary>
    public long Due { get; init; }

    /// <summary>How many of the waiting and retried runs wait for another one with the same key.</summary>
    public long Blocked { get; init; }

    /// <summary>Since when the next run could have begun; null if none is due.</summary>
    public DateTimeOffset? OldestDue { get; init; }

    /// <summary>Whether somebody has paused the queue, so that none of its runs begins.</summary>
    public bool IsPaused => PausedAt is not null;

    /// <summary>When the queue was paused; null if it is not.</summary>
    public DateTimeOffset? PausedAt { get; init; }

    /// <summary>Says why work that is due does not move; null if nothing is wrong.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether this process has no handler for any of the runs that are due.</summary>
    internal bool IsForOthers { get; init; }
}
