using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Jobs.Handlers;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;

namespace Catga.Jobs.Operating;

/// <summary>The JSON contract of the requests that any node can send to the node that runs the jobs.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ChangeJob))]
[JsonSerializable(typeof(ChangeRun))]
[JsonSerializable(typeof(ReadJobs))]
[JsonSerializable(typeof(ReadRuns))]
[JsonSerializable(typeof(IReadOnlyList<JobRecord>))]
[JsonSerializable(typeof(IReadOnlyList<JobRun>))]
[JsonSerializable(typeof(EnqueueRun))]
[JsonSerializable(typeof(EnqueueRuns))]
[JsonSerializable(typeof(EnqueueBatch))]
[JsonSerializable(typeof(StopBatch))]
[JsonSerializable(typeof(PauseQueue))]
[JsonSerializable(typeof(ChangeRuns))]
[JsonSerializable(typeof(SearchRuns))]
[JsonSerializable(typeof(ReadQueues))]
[JsonSerializable(typeof(IReadOnlyList<QueueStatus>))]
[JsonSerializable(typeof(ExchangeRuns))]
[JsonSerializable(typeof(ExchangedRuns))]
[JsonSerializable(typeof(Beat))]
[JsonSerializable(typeof(IReadOnlyList<RunClaim>))]
[JsonSerializable(typeof(ExchangeHandlers))]
[JsonSerializable(typeof(IReadOnlyList<string>))]
[JsonSerializable(typeof(HoldQueue))]
[JsonSerializable(typeof(ChangeTimer))]
[JsonSerializable(typeof(TryCancelTimer))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(ReadOutcomes))]
[JsonSerializable(typeof(IReadOnlyList<RunOutcome>))]
[JsonSerializable(typeof(LocateRuns))]
[JsonSerializable(typeof(IReadOnlyList<RunPlace>))]
[JsonSerializable(typeof(SearchTenantRuns))]
[JsonSerializable(typeof(ChangeTenantRuns))]
[JsonSerializable(typeof(SearchBatchItems))]
[JsonSerializable(typeof(ChangeBatchItems))]
[JsonSerializable(typeof(ContinueBulkChange))]
[JsonSerializable(typeof(BulkChangeProgress))]
[JsonSerializable(typeof(Unit))]
internal sealed partial class JobRequestJson : JsonSerializerContext;

/// <summary>Changes a job. The new description is for <see cref="JobAction.Save"/>.</summary>
[MessageName("catga.jobs.change_job")]
internal sealed record ChangeJob(string Name, JobAction Action, JobRecord? Description = null) : IRequest
{
    /// <summary>The name that a tenant's job had if it was saved before tenants were declared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? UnassignedName { get; init; }

    /// <summary>The tenant of the caller; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TenantId { get; init; }
}

internal enum JobAction
{
    Save,
    Remove,
    Pause,
    Resume,
    RunNow,
}

/// <summary>Changes a run.</summary>
[MessageName("catga.jobs.change_run")]
internal sealed record ChangeRun(Guid Id, RunAction Action) : IRequest;

internal enum RunAction
{
    Cancel,
    Retry,
    Discard,
    Stop,

    /// <summary>Retries a failed run, or ends the delay or the backoff of one that waits.</summary>
    RetryNow,
}

/// <summary>Stores a run of a queue.</summary>
[MessageName("catga.jobs.enqueue_run")]
internal sealed record EnqueueRun(JobRun Run) : IRequest;

/// <summary>Stores many runs of queues, all or none.</summary>
[MessageName("catga.jobs.enqueue_runs")]
internal sealed record EnqueueRuns(IReadOnlyList<JobRun> Runs) : IRequest;

/// <summary>Stores the run of a batch together with its items, or with the pages that contain them.</summary>
[MessageName("catga.jobs.enqueue_batch")]
internal sealed record EnqueueBatch(JobRun Batch, IReadOnlyList<JobRun> Items) : IRequest;

/// <summary>Asks a batch to stop. With <see cref="ChangeRun"/>, a leader without batches would cancel it.</summary>
[MessageName("catga.jobs.stop_batch")]
internal sealed record StopBatch(Guid Id) : IRequest;

/// <summary>Pauses or resumes a queue. The caller's name is for the log, and null if it is unknown.</summary>
[MessageName("catga.jobs.pause_queue")]
internal sealed record PauseQueue(string Queue, bool IsPaused, string? Caller) : IRequest;

/// <summary>Sets or cancels a timer.</summary>
/// <param name="Ids">The run IDs of the timer.</param>
/// <param name="Run">The new run, which gets one of these IDs; null to cancel the timer.</param>
/// <param name="CallerId">The ID of the run that makes the call; null if there is none.</param>
/// <param name="CallerVersion">The version of that run when its attempt began.</param>
[MessageName("catga.jobs.change_timer")]
internal sealed record ChangeTimer(IReadOnlyList<Guid> Ids, JobRun? Run, Guid? CallerId, long? CallerVersion)
    : IRequest
{
    /// <summary>The <see cref="CurrentRun.Id"/> of the caller, which identifies one firing of a timer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Guid? CallerWorkId { get; init; }
}

/// <summary>Changes all runs that a search finds, and returns their number.</summary>
[MessageName("catga.jobs.change_runs")]
internal sealed record ChangeRuns(RunSearch Search, RunAction Action) : IRequest<int>;

/// <summary>Reads how runs have ended. The response has one entry for each ID.</summary>
/// <param name="Ids">The run IDs.</param>
/// <param name="WithResults">Whether the response includes errors and results, which can be large.</param>
[MessageName("catga.jobs.read_outcomes")]
internal sealed record ReadOutcomes(IReadOnlyList<Guid> Ids, bool WithResults) : IRequest<IReadOnlyList<RunOutcome>>;

[MessageName("catga.jobs.search_runs")]
internal sealed record SearchRuns(RunSearch Search) : IRequest<IReadOnlyList<JobRun>>;

[MessageName("catga.jobs.read_queues")]
internal sealed record ReadQueues : IRequest<IReadOnlyList<QueueStatus>>;

/// <summary>Reads jobs in the order of their names.</summary>
[MessageName("catga.jobs.read_jobs")]
internal sealed record ReadJobs(string? After, int Max) : IRequest<IReadOnlyList<JobRecord>>;

/// <summary>Reads the newest runs of a job, or the failed runs of all jobs if <paramref name="Job"/> is null.</summary>
[MessageName("catga.jobs.read_runs")]
internal sealed record ReadRuns(string? Job, int Max) : IRequest<IReadOnlyList<JobRun>>;
