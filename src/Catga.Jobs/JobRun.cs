using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Catga.Messaging;

namespace Catga.Jobs;

/// <summary>
/// A stored unit of background work: a job run, a delayed or enqueued command, or an event for one handler.
/// </summary>
public sealed record JobRun
{
    /// <summary>
    /// The <see cref="Error"/> value that serves as a run's stop flag. The original schema has no column for it.
    /// </summary>
    internal const string StopRequested = "Somebody has asked the run to stop.";

    /// <summary>The header that has the id of the message which a run delivers.</summary>
    internal const string MessageIdHeader = "catga-run-message-id";

    /// <summary>The header that stores the result of a run, or else its notes. Applications never see it.</summary>
    /// <remarks>A replica of Preview 9 would pass any other header to the application's context hooks.</remarks>
    internal const string ResultHeader = "catga-run-result";

    /// <summary>The header that stores the notes of a run that has succeeded with a result.</summary>
    private const string NotesHeader = "catga-run-notes";

    private const string NotesPrefix = "notes ";

    // A run with an error can start again, also on Preview 9, so its notes are a last member of the error's JSON.
    private const string ErrorPrefix = "error ";
    private const string NotesMember = ",\"catga:notes\":\"";
    private const string NotesMemberEnd = "\"}";

    /// <summary>The header of a failed run whose failure event is stored.</summary>
    internal const string FailureEventHeader = "catga-run-failure-event";

    /// <summary>The header of a run that had no queue and had started. It has its ID and its original ID.</summary>
    internal const string MovedHeader = ContextHeaders.RunPrefix + "moved";

    /// <summary>The header of a batch's item. It has the batch's stored ID, and its chosen ID if they differ.</summary>
    internal const string BatchHeader = ContextHeaders.RunPrefix + "batch";

    /// <summary>The ID of the run. Every node derives the same ID from the job and the due time.</summary>
    public required Guid Id { get; init; }

    /// <summary>The name of the job.</summary>
    /// <value>Empty for a delayed or enqueued command, which does not belong to a job.</value>
    public required string Job { get; init; }

    /// <summary>The command name, or the event name and handler name separated by <c>#</c>.</summary>
    public required string Message { get; init; }

    /// <summary>The command as JSON.</summary>
    public required string Content { get; init; }

    /// <summary>When the run was due.</summary>
    public required DateTimeOffset DueAt { get; init; }

    /// <summary>
    /// The earliest time of the next attempt. After the run ends, this value determines its position in the history.
    /// </summary>
    public required DateTimeOffset StartAt { get; init; }

    /// <summary>The state of the run.</summary>
    public JobRunState State { get; init; }

    /// <summary>The number of attempts that have started. It is stored before the handler runs.</summary>
    public int Starts { get; init; }

    /// <summary>How many attempts have failed with an error.</summary>
    public int Failures { get; init; }

    /// <summary>The log index after which the replicated store can have a reply to this run.</summary>
    /// <value>0, unless the run was started without a queue.</value>
    public long CommitIndex { get; init; }

    /// <summary>The node of the last attempt; null if there was none.</summary>
    public string? Node { get; init; }

    /// <summary>When the last attempt began; null if there was none.</summary>
    public DateTimeOffset? BeganAt { get; init; }

    /// <summary>When the run ended; null while it has not ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Why the last attempt failed, or why the run was not executed; null if there is no reason.</summary>
    public string? Error { get; init; }

    /// <summary>
    /// The number of times this record has changed. A store rejects a change based on an older version.
    /// </summary>
    /// <value>0 for a record that is not stored yet.</value>
    public long Version { get; init; }

    /// <summary>The queue from which any replica takes the run.</summary>
    /// <value>Null only until Catga has moved a run that an earlier release stored without a queue.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Queue { get; init; }

    /// <summary>A digest of the key. Runs with the same queue and key execute one at a time.</summary>
    /// <value>Null if the run does not wait for other runs.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Key { get; init; }

    /// <summary>Whether this run holds its key. A run keeps the key between attempts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsKey { get; init; }

    /// <summary>Whether the run is waiting for another run with the same key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBlocked { get; init; }

    /// <summary>Whether the caller chose the ID, or the run has a result. Such a run is retained for longer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOwnId { get; init; }

    /// <summary>
    /// The process that last took the run from its queue. A process gets a new ID each time it starts.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Worker { get; init; }

    /// <summary>The caller that enqueued the command; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Caller { get; init; }

    /// <summary>The headers propagated with the command; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>The W3C ID of the activity that enqueued the command, or of the failed attempt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? TraceParent { get; init; }

    /// <summary>The exception of the last attempt with its stack trace; null if there was none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? StackTrace { get; init; }

    /// <summary>
    /// The progress that the running handler last reported. Only the methods that find runs populate it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RunProgress? Progress { get; init; }

    /// <summary>The tenant of the run. Only the methods that find runs populate it.</summary>
    /// <value>Null if the run has no tenant, and empty if it comes from an HTTP request that lacked one.</value>
    [JsonIgnore]
    public string? Tenant { get; init; }

    /// <summary>The ID of the batch of which the run is an item; null if it is not an item.</summary>
    [JsonIgnore]
    public Guid? BatchId =>
        Guid.TryParse(Headers?.GetValueOrDefault(BatchHeader)?.Split(' ')[0], out Guid id) ? id : null;

    /// <summary>The run's trace ID; null if it has no trace.</summary>
    [JsonIgnore]
    public string? TraceId => TraceParent?.Split('-') is [_, var id, ..] ? id : null;

    /// <summary>Whether the run has been asked to stop, and its handler has not ended yet.</summary>
    [JsonIgnore]
    public bool IsStopping => State == JobRunState.Running && Error == StopRequested;

    /// <summary>Whether the run has failed, and Catga stored a <see cref="RunFailed{TCommand}"/> for it.</summary>
    [JsonIgnore]
    public bool HasFailureEvent => Headers?.ContainsKey(FailureEventHeader) == true;

    /// <summary>Why the run has just failed, for the failure event. It is never stored.</summary>
    internal FailureCause? Cause { get; init; }

    /// <summary>Whether the run was just stopped or discarded, for the stop event. It is never stored.</summary>
    internal bool NeedsStopEvent { get; init; }

    /// <summary>Whether the run delivers a message of the outbox or of a bus.</summary>
    internal bool IsDelivery => Headers?.ContainsKey(MessageIdHeader) == true;

    /// <summary>Whether the run is being moved into a queue, so that no size limit of new runs applies.</summary>
    internal bool IsMoved { get; init; }

    /// <summary>Whether the ID is derived from a run that is added with this one, and so cannot be taken.</summary>
    internal bool HasDerivedId { get; init; }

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

    /// <summary>The stored response, or the last attempt's error; null if the run has none.</summary>
    internal string? Result => HasNotesAsResult ? null : Headers?.GetValueOrDefault(ResultHeader);

    /// <summary>What another release needs to read the command; null if it needs nothing.</summary>
    internal string? Notes =>
        HasNotesAsResult ? Headers![ResultHeader][NotesPrefix.Length..]
        : IsError(Result) && Result.Split(NotesMember) is [_, .., var notes] ? notes[..^NotesMemberEnd.Length]
        : Headers?.GetValueOrDefault(NotesHeader);

    private bool HasNotesAsResult =>
        Headers?.GetValueOrDefault(ResultHeader)?.StartsWith(NotesPrefix, StringComparison.Ordinal) == true;

    /// <summary>Gives a run of a queue to a worker.</summary>
    internal JobRun Claim(string worker, string node, DateTimeOffset now) =>
        this with { State = JobRunState.Running, Starts = Starts + 1, Worker = worker, Node = node, BeganAt = now };

    /// <summary>Replaces the result, or removes it if the argument is null.</summary>
    internal JobRun WithResult(string? result) => WithHidden(result, Notes);

    /// <summary>Replaces the values that applications never see.</summary>
    internal JobRun WithHidden(string? result, string? notes) =>
        notes is not null && IsError(result)
            ? WithHidden($"{result[..^1]}{NotesMember}{notes}{NotesMemberEnd}", notes: null)
            : WithHeader(ResultHeader, result ?? (notes is null ? null : NotesPrefix + notes))
                .WithHeader(NotesHeader, result is null ? null : notes);

    /// <summary>Replaces a header, or removes it if the value is null.</summary>
    internal JobRun WithHeader(string name, string? value)
    {
        if (value == Headers?.GetValueOrDefault(name))
            return this;

        Dictionary<string, string> headers = Headers?.ToDictionary() ?? [];
        if (value is null)
            headers.Remove(name);
        else
            headers[name] = value;
        return this with { Headers = headers.Count == 0 ? null : headers };
    }

    private static bool IsError([NotNullWhen(true)] string? result) =>
        result?.StartsWith(ErrorPrefix, StringComparison.Ordinal) == true;
}

/// <summary>Why the last attempt of a run failed.</summary>
/// <param name="ReturnedError">The error that the handler returned; null after an exception or a crash.</param>
/// <param name="IsUnreadable">Whether the command could not be deserialized, so that no handler was called.</param>
internal sealed record FailureCause(CatgaError? ReturnedError, bool IsUnreadable);

/// <summary>The progress of a handler.</summary>
/// <param name="Percent">0 to 100.</param>
/// <param name="Text">What the handler is currently doing; null if it did not provide a description.</param>
public sealed record RunProgress(int Percent, string? Text);

/// <summary>The state of a run.</summary>
public enum JobRunState
{
    /// <summary>The run is waiting for its due time or its next attempt.</summary>
    Waiting,

    /// <summary>The handler is running, or its node stopped without reporting a result.</summary>
    Running,

    /// <summary>The handler succeeded.</summary>
    Succeeded,

    /// <summary>The last attempt failed.</summary>
    Failed,

    /// <summary>The job's previous run had not ended, or an identical command was waiting.</summary>
    Skipped,

    /// <summary>No node could start the run in time.</summary>
    Missed,

    /// <summary>The run was canceled or stopped.</summary>
    Cancelled,
}
