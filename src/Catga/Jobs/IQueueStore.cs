namespace Catga.Jobs;

/// <summary>
/// Keeps the runs that any replica can take. Other changes go through <see cref="IJobStore.SaveAsync"/>.
/// </summary>
/// <remarks>
/// The version of a run is the fence against a worker that was given up: each claim, rescue and stop raises it.
/// </remarks>
internal interface IQueueStore
{
    /// <summary>Whether a handler's transaction blocks all other writers, including the heartbeat.</summary>
    bool WaitsForHandlers => false;

    /// <summary>Stores the heartbeats; null if they are changes like all others.</summary>
    IHeartbeatStore? Heartbeats => null;

    /// <summary>Creates an id for a run, which this store sorts by its time.</summary>
    Guid CreateId(DateTimeOffset now) => Guid.CreateVersion7(now);

    /// <summary>Finds the first runs of a line, in the order of <see cref="JobRun.StartAt"/>.</summary>
    ValueTask<IReadOnlyList<JobRun>> FindAsync(RunLine line, CancellationToken cancellationToken);

    /// <summary>Finds the time of the first run in each of the stages that need a worker.</summary>
    ValueTask<IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)>> PeekAsync(
        string queue, IReadOnlyList<string> except, CancellationToken cancellationToken);

    /// <summary>Takes the first runs of a line in one step, and skips those that another process is taking.</summary>
    /// <returns>The runs; null if the store has no such step, so that the caller has to compare versions.</returns>
    ValueTask<IReadOnlyList<JobRun>?> TryClaimAsync(
        RunLine line, string worker, string node, CancellationToken cancellationToken) => default;

    /// <summary>Adds many runs, of which some can replace others. It stores all or none.</summary>
    /// <returns>False if a run exists, or one that is replaced has changed.</returns>
    ValueTask<bool> TryAddAllAsync(JobChanges changes, CancellationToken cancellationToken);

    /// <summary>
    /// Stores a success in the transaction of its handler, unless the run was changed after its claim.
    /// </summary>
    /// <remarks>A store can also return true, and then refuse the commit.</remarks>
    /// <param name="ended">The run in its final state.</param>
    /// <param name="handover">Asks to claim the next run with its key in the same commit. A store can decline.</param>
    ValueTask<bool> TryEndAsync(JobRun ended, KeyHandover? handover = null);

    /// <summary>Reads who has the runs that are running.</summary>
    ValueTask<IReadOnlyList<RunClaim>> ReadClaimsAsync(CancellationToken cancellationToken);

    ValueTask<IReadOnlyList<WorkMark>> ReadMarksAsync(CancellationToken cancellationToken);

    /// <summary>Removes the runs of a line, except for its newest ones.</summary>
    ValueTask RemoveAsync(RunLine line, int kept, CancellationToken cancellationToken);
}

/// <summary>What a run in a queue needs next. Stores keep the numbers, and have an index on them.</summary>
internal enum RunStage
{
    /// <summary>A worker can take the run when its time has come.</summary>
    Ready = 0,

    /// <summary>Nobody has looked yet whether its key is free.</summary>
    AsksForKey = 1,

    /// <summary>Another run has its key.</summary>
    Blocked = 2,

    Running = 3,

    /// <summary>The run has ended, and its key has to go to the next one.</summary>
    ReturnsKey = 4,

    /// <summary>The run has ended, and is removed when there are enough newer ones.</summary>
    History = 5,

    /// <summary>The run has ended, and is removed when its id has been kept for long enough.</summary>
    Remembered = 6,

    /// <summary>The run has failed, or belongs to the history of a job.</summary>
    Kept = 7,
}

/// <summary>Describes runs of one queue and one stage.</summary>
/// <param name="Queue">The name of the queue.</param>
/// <param name="Stage">The stage.</param>
/// <param name="Max">The maximum number of runs.</param>
internal sealed record RunLine(string Queue, RunStage Stage, int Max)
{
    /// <summary>The stages that <see cref="IQueueStore.PeekAsync"/> looks at.</summary>
    internal static readonly IReadOnlyList<RunStage> NeedWorker =
        [RunStage.Ready, RunStage.AsksForKey, RunStage.ReturnsKey];

    /// <summary>The only keys; null for all runs. Different queues never have the same key.</summary>
    internal IReadOnlyList<string>? Keys { get; init; }

    /// <summary>Whether the runs of the stage <see cref="RunStage.Ready"/> stand for all that hold their key.</summary>
    internal bool IsOfHolders { get; init; }

    /// <summary>Whether they stand for all runs that have not ended.</summary>
    internal bool IsOfOpen { get; init; }

    /// <summary>Whether the line is empty while its queue is paused.</summary>
    internal bool IsForWorker { get; init; }

    internal DateTimeOffset? Until { get; init; }

    /// <summary>The names of commands that are left out.</summary>
    internal IReadOnlyList<string> Except { get; init; } = [];

    internal IReadOnlyList<RunStage> Stages =>
        IsOfHolders ? [RunStage.Ready, RunStage.Running, RunStage.ReturnsKey]
        : IsOfOpen ? [RunStage.Ready, RunStage.AsksForKey, RunStage.Blocked, RunStage.Running]
        : [Stage];

    /// <summary>Describes the first run of one of the stages that need a worker.</summary>
    internal static RunLine ToPeek(string queue, RunStage stage, IReadOnlyList<string> except) =>
        stage == RunStage.Ready ? new(queue, stage, 1) { Except = except, IsForWorker = true } : new(queue, stage, 1);
}

/// <summary>A run that a worker has taken.</summary>
internal sealed record RunClaim(Guid Id, string Worker, long Version, string Queue);

/// <summary>A record whose version only tells that something has happened: a heartbeat, a turn, or a pause.</summary>
/// <param name="Name">The id of a worker, or <c>queue/</c> or <c>queue/paused/</c> and the name of a queue.</param>
/// <param name="Version">The number of changes; 0 if the mark is not stored yet.</param>
/// <param name="Progress">What the handlers of a worker have reported, as JSON.</param>
/// <param name="SilentMilliseconds">How long other processes have watched a worker without seeing a heartbeat.</param>
internal sealed record WorkMark(string Name, long Version, string? Progress = null, int SilentMilliseconds = 0)
{
    // Earlier releases remove the marks that do not begin with "queue/". No queue has a slash in its name.
    internal const string PausePrefix = "queue/paused/";

    internal static string PauseOf(string queue) => PausePrefix + queue;
}
