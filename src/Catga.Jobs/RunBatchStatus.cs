namespace Catga.Jobs;

/// <summary>The progress of a batch. Its counts are about a second old.</summary>
public sealed record RunBatchStatus
{
    /// <summary>The batch ID.</summary>
    public required Guid Id { get; init; }

    /// <summary>The state of the batch.</summary>
    /// <value>
    /// <see cref="JobRunState.Running"/> until the items and the final command have ended. Then
    /// <see cref="JobRunState.Cancelled"/> if one of them was stopped, <see cref="JobRunState.Failed"/> if one has
    /// failed, or <see cref="JobRunState.Succeeded"/>.
    /// </value>
    public JobRunState State { get; init; }

    /// <summary>The number of items.</summary>
    public int Total { get; init; }

    /// <summary>How many items are waiting or running, including those that wait for a retry.</summary>
    public int Pending { get; init; }

    /// <summary>How many items have succeeded.</summary>
    public int Succeeded { get; init; }

    /// <summary>How many items have failed permanently.</summary>
    public int Failed { get; init; }

    /// <summary>How many items were stopped or canceled.</summary>
    public int Stopped { get; init; }

    /// <summary>How many items were skipped because of <see cref="BackgroundAttribute.SkipsDuplicates"/>.</summary>
    public int Skipped { get; init; }

    /// <summary>The run IDs of the first 100 failed items. <see cref="RunSearch.BatchId"/> finds all.</summary>
    public IReadOnlyList<Guid> FailedRunIds { get; init; } = [];

    /// <summary>Whether the batch was asked to stop, and has not been retried since.</summary>
    public bool IsStopRequested { get; init; }

    /// <summary>The run ID of the final command; null until all items have ended.</summary>
    public Guid? FinalRunId { get; init; }
}
