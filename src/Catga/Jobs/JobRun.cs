using System.Text.Json.Serialization;

namespace Catga.Jobs;

/// <summary>Stored work: a run of a job, a delayed or enqueued command, or an event for one handler.</summary>
public sealed record JobRun
{
    /// <summary>
    /// The <see cref="Error"/> of a run that has to stop. The first tables have no other place for it.
    /// </summary>
    internal const string StopRequested = "Somebody has asked the run to stop.";

    /// <summary>The header that has the id of the message which a run delivers.</summary>
    internal const string MessageIdHeader = "catga-run-message-id";

    /// <summary>
    /// The id of the run. Every node calculates the same one from the job and the time when it is due.
    /// </summary>
    public required Guid Id { get; init; }

    /// <summary>The name of the job.</summary>
    /// <value>Empty for a command that was delayed or enqueued, which belongs to no job.</value>
    public required string Job { get; init; }

    /// <summary>The name of the command; or that of the event, <c>#</c>, and that of its handler.</summary>
    public required string Message { get; init; }

    /// <summary>The command as JSON.</summary>
    public required string Content { get; init; }

    /// <summary>When the run was due.</summary>
    public required DateTimeOffset DueAt { get; init; }

    /// <summary>The earliest time of the next attempt. After the end, it gives the order of the history.</summary>
    public required DateTimeOffset StartAt { get; init; }

    /// <summary>What has become of the run.</summary>
    public JobRunState State { get; init; }

    /// <summary>How often an attempt was begun. The number is stored before the handler runs.</summary>
    public int Starts { get; init; }

    /// <summary>How many attempts have failed with an error.</summary>
    public int Failures { get; init; }

    /// <summary>
    /// The commit index of the cluster before the first attempt. The replicated store has recorded every answer to this
    /// run after it.
    /// </summary>
    /// <value>0 if there was no attempt, or if there is no cluster.</value>
    public long CommitIndex { get; init; }

    /// <summary>The node of the last attempt; null if there was none.</summary>
    public string? Node { get; init; }

    /// <summary>When the last attempt began; null if there was none.</summary>
    public DateTimeOffset? BeganAt { get; init; }

    /// <summary>When the run ended; null while it has not ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Why the last attempt failed, or why the run did not take place; null if there is no reason.</summary>
    public string? Error { get; init; }

    /// <summary>The number of changes of this record. A store refuses a change that is based on an older one.</summary>
    /// <value>0 for a record that is not stored yet.</value>
    public long Version { get; init; }

    /// <summary>The queue from which any replica takes the run.</summary>
    /// <value>Null for the jobs and delayed commands that one process runs for all replicas.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Queue { get; init; }

    /// <summary>A digest of the key. Runs of a queue with the same key take turns.</summary>
    /// <value>Null if the run waits for no other one.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Key { get; init; }

    /// <summary>Whether it is the turn of this run. It keeps its key between its attempts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsKey { get; init; }

    /// <summary>Whether the run waits for another one with the same key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBlocked { get; init; }

    /// <summary>Whether the caller has chosen the id. A queue remembers such a run for a while after its end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOwnId { get; init; }

    /// <summary>The process that has taken the run from its queue last. Each start of a process has a new id.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Worker { get; init; }

    /// <summary>The caller who has enqueued the command; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Caller { get; init; }

    /// <summary>The headers that travel with the command; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>The W3C id of the activity that has enqueued the command, or of the attempt that has failed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? TraceParent { get; init; }

    /// <summary>The exception of the last attempt with its stack trace; null if there was none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? StackTrace { get; init; }

    /// <summary>What the running handler has reported last. Only the methods that find runs fill it in.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RunProgress? Progress { get; init; }

    /// <summary>The id under which a tracing system has the run; null if it has no trace.</summary>
    [JsonIgnore]
    public string? TraceId => TraceParent?.Split('-') is [_, var id, ..] ? id : null;

    /// <summary>Whether the run has been asked to stop, and its handler has not ended yet.</summary>
    [JsonIgnore]
    public bool IsStopping => State == JobRunState.Running && Error == StopRequested;

    /// <summary>Whether the run delivers a message of the outbox or of a bus.</summary>
    internal bool IsDelivery => Headers?.ContainsKey(MessageIdHeader) == true;

    /// <summary>Whether this delayed command is added beside another command that has its id in a queue.</summary>
    internal bool SharesId { get; init; }

    /// <summary>Tells two runs apart that share an id.</summary>
    internal (Guid Id, bool IsQueued) Identity => (Id, Queue is not null);

    internal bool IsRetried => State == JobRunState.Waiting && Failures > 0;

    internal RunStage Stage => State switch
    {
        JobRunState.Waiting when Key is null || HoldsKey => RunStage.Ready,
        JobRunState.Waiting => IsBlocked ? RunStage.Blocked : RunStage.AsksForKey,
        JobRunState.Running => RunStage.Running,
        _ when HoldsKey => RunStage.ReturnsKey,
        _ when State == JobRunState.Failed || Job.Length > 0 => RunStage.Kept,
        _ => HasOwnId ? RunStage.Remembered : RunStage.History,
    };
}

/// <summary>How far a handler is with its work.</summary>
/// <param name="Percent">0 to 100.</param>
/// <param name="Text">What the handler does at the moment; null if it does not say.</param>
public sealed record RunProgress(int Percent, string? Text);

/// <summary>The state of a run.</summary>
public enum JobRunState
{
    /// <summary>The run waits for its time, or for its next attempt.</summary>
    Waiting,

    /// <summary>The handler runs, or its node has ended without an answer.</summary>
    Running,

    /// <summary>The handler has returned a success.</summary>
    Succeeded,

    /// <summary>The last attempt has failed.</summary>
    Failed,

    /// <summary>The previous run of the job had not ended, or an equal command was waiting.</summary>
    Skipped,

    /// <summary>No node could start the run in time.</summary>
    Missed,

    /// <summary>The run was cancelled or stopped.</summary>
    Cancelled,
}
