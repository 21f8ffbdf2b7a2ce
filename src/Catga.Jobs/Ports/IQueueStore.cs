namespace Catga.Jobs;

/// <summary>
/// Keeps the runs that any replica can take. Other changes go through <see cref="IJobStore.SaveAsync"/>.
/// </summary>
/// <remarks>A run's version fences out a worker presumed dead: each claim, rescue and stop increments it.</remarks>
internal interface IQueueStore
{
    /// <summary>Whether a handler's transaction blocks all other writers, including the heartbeat.</summary>
    bool WaitsForHandlers => false;

    /// <summary>Stores the heartbeats; null if they are saved like any other change.</summary>
    IHeartbeatStore? Heartbeats => null;

    /// <summary>Creates an id for a run, which this store sorts by its time.</summary>
    Guid CreateId(DateTimeOffset now) => Guid.CreateVersion7(now);

    /// <summary>Finds the first runs that match a query, in the order of <see cref="JobRun.StartAt"/>.</summary>
    ValueTask<IReadOnlyList<JobRun>> FindAsync(RunQuery query, CancellationToken cancellationToken);

    /// <summary>Finds the IDs of the runs that <see cref="FindAsync"/> would return.</summary>
    ValueTask<IReadOnlyList<Guid>> FindIdsAsync(RunQuery query, CancellationToken cancellationToken);

    /// <summary>Finds the time of the first run in each of the stages that need a worker.</summary>
    ValueTask<IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)>> PeekAsync(
        string queue, IReadOnlyList<string> except, CancellationToken cancellationToken);

    /// <summary>Atomically claims the first matching runs, skipping those that another process is claiming.</summary>
    /// <returns>The runs; null if the store has no such step, so that the caller has to compare versions.</returns>
    ValueTask<IReadOnlyList<JobRun>?> TryClaimAsync(
        RunQuery query, string worker, string node, CancellationToken cancellationToken) => default;

    /// <summary>Adds many runs, of which some can replace others. It stores all or none.</summary>
    /// <returns>False if a run exists, or one that is replaced has changed.</returns>
    ValueTask<bool> TryAddAllAsync(JobChanges changes, CancellationToken cancellationToken);

    /// <summary>Stores a success in its handler's transaction, unless the run has changed since its claim.</summary>
    /// <remarks>A store can also return true, and then reject the commit.</remarks>
    /// <param name="ended">The run in its final state.</param>
    /// <param name="nextClaim">Asks to claim the next run with its key in the same commit. A store can decline.</param>
    ValueTask<bool> TryEndAsync(JobRun ended, NextRunClaimRequest? nextClaim = null);

    /// <summary>Reads which worker has claimed each running run.</summary>
    ValueTask<IReadOnlyList<RunClaim>> ReadClaimsAsync(CancellationToken cancellationToken);

    ValueTask<IReadOnlyList<CoordinationRecord>> ReadCoordinationRecordsAsync(CancellationToken cancellationToken);

    /// <summary>Removes the runs that match a query, except for the newest ones.</summary>
    ValueTask RemoveAsync(RunQuery query, int kept, CancellationToken cancellationToken);
}

/// <summary>The next step for a queued run. Stores persist and index the numeric values.</summary>
internal enum RunStage
{
    /// <summary>A worker can claim the run once it is due.</summary>
    Ready = 0,

    /// <summary>The run needs its key, and no worker has checked yet whether the key is free.</summary>
    AsksForKey = 1,

    /// <summary>Another run holds its key.</summary>
    Blocked = 2,

    Running = 3,

    /// <summary>The run has ended, and must pass its key to the next run.</summary>
    ReturnsKey = 4,

    /// <summary>The run has ended, and is removed when there are enough newer ones.</summary>
    History = 5,

    /// <summary>The run has ended, and is removed when its id has been kept for long enough.</summary>
    Remembered = 6,

    /// <summary>The run has failed, or belongs to the history of a job.</summary>
    Kept = 7,
}

/// <summary>A query for at most <paramref name="Max"/> runs of one queue and one stage.</summary>
internal sealed record RunQuery(string Queue, RunStage Stage, int Max)
{
    /// <summary>The stages that <see cref="IQueueStore.PeekAsync"/> checks.</summary>
    internal static readonly IReadOnlyList<RunStage> NeedWorker =
        [RunStage.Ready, RunStage.AsksForKey, RunStage.ReturnsKey];

    /// <summary>The keys to match; null for all runs. Different queues never have the same key.</summary>
    internal IReadOnlyList<string>? Keys { get; init; }

    /// <summary>Whether to match all runs that hold their key, not only <see cref="RunStage.Ready"/> ones.</summary>
    internal bool IsOfHolders { get; init; }

    /// <summary>Whether to match all runs that have not ended.</summary>
    internal bool IsOfOpen { get; init; }

    /// <summary>Whether the query returns nothing while its queue is paused.</summary>
    internal bool IsForWorker { get; init; }

    /// <summary>Whether a removal leaves out the stopped items of batches.</summary>
    internal bool KeepsStoppedItems { get; init; }

    internal DateTimeOffset? Until { get; init; }

    /// <summary>The names of commands that are left out.</summary>
    internal IReadOnlyList<string> Except { get; init; } = [];

    internal IReadOnlyList<RunStage> Stages =>
        IsOfHolders ? [RunStage.Ready, RunStage.Running, RunStage.ReturnsKey]
        : IsOfOpen ? [RunStage.Ready, RunStage.AsksForKey, RunStage.Blocked, RunStage.Running]
        : [Stage];

    /// <summary>Creates a query for the first run in one of the stages that need a worker.</summary>
    internal static RunQuery ToPeek(string queue, RunStage stage, IReadOnlyList<string> except) =>
        stage == RunStage.Ready ? new(queue, stage, 1) { Except = except, IsForWorker = true } : new(queue, stage, 1);
}

/// <summary>A worker's claim on a run.</summary>
internal sealed record RunClaim(Guid Id, string Worker, long Version, string Queue);

/// <summary>A versioned coordination record: a worker's heartbeat, a queue version, or a queue pause.</summary>
/// <param name="Name">The id of a worker, or <c>queue/</c> or <c>queue/paused/</c> and the name of a queue.</param>
/// <param name="Version">The number of changes; 0 if the record is not stored yet.</param>
/// <param name="Progress">What the handlers of a worker have reported, as JSON.</param>
/// <param name="SilentMilliseconds">How long other processes have seen no heartbeat from the worker.</param>
internal sealed record CoordinationRecord(
    string Name, long Version, string? Progress = null, int SilentMilliseconds = 0)
{
    // Earlier releases remove the records that do not begin with "queue/". No queue has a slash in its name.
    internal const string PausePrefix = "queue/paused/";

    internal static string PauseOf(string queue) => PausePrefix + queue;
}
