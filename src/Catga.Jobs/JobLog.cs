using Microsoft.Extensions.Logging;

namespace Catga.Jobs;

/// <summary>Event IDs 4500 to 4599.</summary>
internal static partial class JobLog
{
    [LoggerMessage(EventId = 4500, Level = LogLevel.Error,
        Message = "The run {RunId} of {Message} threw an exception")]
    internal static partial void Failed(ILogger logger, Exception exception, string message, Guid runId);

    [LoggerMessage(EventId = 4501, Level = LogLevel.Warning,
        Message = "The job {Job} is stored, but this node does not run it: {Reason}. Remove the job if no other "
            + "process has it and it is no longer needed")]
    internal static partial void LeftAlone(ILogger logger, string job, string reason);

    [LoggerMessage(EventId = 4502, Level = LogLevel.Warning,
        Message = "This process is stopping background commands, and cannot store the results of the last ones. "
            + "Another process will run them again")]
    internal static partial void OutcomesNotStored(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4503, Level = LogLevel.Warning,
        Message = "CATGA4503: Jobs and delayed commands are stored only in the leader's memory, and are lost when it "
            + "stops. To persist them, use the replicated store or the application's database")]
    internal static partial void OnlyInMemory(ILogger logger);

    [LoggerMessage(EventId = 4504, Level = LogLevel.Error,
        Message = "Failed to read or write jobs. Retrying in {Pause}")]
    internal static partial void StoreFailed(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4506, Level = LogLevel.Warning,
        Message = "An attempt to run the command {Message} with ID {RunId} failed with the error {Error}")]
    internal static partial void ReturnedError(ILogger logger, string message, Guid runId, string error);

    [LoggerMessage(EventId = 4507, Level = LogLevel.Error,
        Message = "The run {RunId} of {Message} failed permanently (attempts: {Attempts}): {Error}")]
    internal static partial void GivenUp(ILogger logger, string message, Guid runId, int attempts, string? error);

    [LoggerMessage(EventId = 4508, Level = LogLevel.Warning,
        Message = "The run of the job {Job} that was due at {DueAt:u} was skipped. {Reason}")]
    internal static partial void NotRun(ILogger logger, string job, DateTimeOffset dueAt, string? reason);

    [LoggerMessage(EventId = 4509, Level = LogLevel.Warning,
        Message = "Runs of the command {Message} are waiting, but this process has no handler for it")]
    internal static partial void UnknownCommand(ILogger logger, string message);

    [LoggerMessage(EventId = 4511, Level = LogLevel.Warning,
        Message = "The command of the job {Job} is handled once per MessageId, and Catga cannot set that ID, so runs "
            + "with the same ID do nothing. Make MessageId a serialized member, or add [NotHandledOnce] to the "
            + "handler")]
    internal static partial void KeepsItsId(ILogger logger, string job);

    [LoggerMessage(EventId = 4513, Level = LogLevel.Warning,
        Message = "This process failed to store the heartbeat for its background runs")]
    internal static partial void HeartbeatFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4514, Level = LogLevel.Error,
        Message = "This process cannot store the heartbeat for its background runs, so another process may take them "
            + "over. Canceling {Count} handlers")]
    internal static partial void CancelsRuns(ILogger logger, int count);

    [LoggerMessage(EventId = 4515, Level = LogLevel.Warning,
        Message = "The replica {Node} missed its heartbeats. Its {Count} runs are returned to their queues")]
    internal static partial void Rescued(ILogger logger, string? node, int count);

    [LoggerMessage(EventId = 4516, Level = LogLevel.Warning,
        Message = "Background work is stuck. {Problems}")]
    internal static partial void StandsStill(ILogger logger, string problems);

    [LoggerMessage(EventId = 4517, Level = LogLevel.Warning,
        Message = "Failed to maintain the job queues and the run history. Retrying in {Pause}")]
    internal static partial void UpkeepFailed(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4518, Level = LogLevel.Warning,
        Message = "Runs are waiting in the queue {Queue}, which no handler in this process declares. This process runs "
            + "them anyway")]
    internal static partial void ServesLeftQueue(ILogger logger, string queue);

    [LoggerMessage(EventId = 4519, Level = LogLevel.Error,
        Message = "The job {Job}, which the application saved before startup, was rejected: {Reason}")]
    internal static partial void NotSaved(ILogger logger, string job, string reason);

    [LoggerMessage(EventId = 4522, Level = LogLevel.Warning,
        Message = "Failed to enqueue or schedule {Command}: {Error}")]
    internal static partial void NotAdded(ILogger logger, string command, CatgaError error);

    [LoggerMessage(EventId = 4523, Level = LogLevel.Information,
        Message = "The job {Job} now has the schedule \"{Schedule}\" from this process instead of \"{Former}\". Its "
            + "next run is due at {NextRun:u}")]
    internal static partial void Rescheduled(
        ILogger logger, string job, string schedule, string former, DateTimeOffset? nextRun);

    [LoggerMessage(EventId = 4540, Level = LogLevel.Error,
        Message = "Failed to store the result of the run {RunId} of {Message}. Other runs continue, and this process "
            + "keeps retrying. If the store will never accept the result, stop the run")]
    internal static partial void EndRefused(ILogger logger, Exception exception, string message, Guid runId);

    [LoggerMessage(EventId = 4541, Level = LogLevel.Warning,
        Message = "{Caller} paused the queue {Queue}. No replica starts its runs until the queue is resumed")]
    internal static partial void QueuePaused(ILogger logger, string caller, string queue);

    [LoggerMessage(EventId = 4542, Level = LogLevel.Information, Message = "{Caller} resumed the queue {Queue}")]
    internal static partial void QueueResumed(ILogger logger, string caller, string queue);

    [LoggerMessage(EventId = 4543, Level = LogLevel.Warning,
        Message = "The call that paused or resumed the queue {Queue} was rolled back with its transaction. To pause a "
            + "queue from a handler that fails, use CurrentRun.HoldQueue")]
    internal static partial void PauseRolledBack(ILogger logger, string queue);

    [LoggerMessage(EventId = 4548, Level = LogLevel.Warning,
        Message = "A transaction paused or resumed the queue {Queue}, but Catga could not read whether it committed")]
    internal static partial void PauseNotRead(ILogger logger, Exception exception, string queue);

    [LoggerMessage(EventId = 4544, Level = LogLevel.Warning,
        Message = "The handler of {Message} holds the queue {Queue} for {Time}")]
    internal static partial void QueueHeld(ILogger logger, string message, string queue, TimeSpan time);

    [LoggerMessage(EventId = 4545, Level = LogLevel.Warning,
        Message = "Failed to hold the queue {Queue} for the handler of {Message}. Other runs continue")]
    internal static partial void QueueNotHeld(ILogger logger, Exception exception, string queue, string message);

    [LoggerMessage(EventId = 4546, Level = LogLevel.Warning,
        Message = "The run {RunId} of {Message} succeeded, but its result cannot be stored. {Reason}")]
    internal static partial void ResultNotKept(ILogger logger, Guid runId, string message, string reason);

    [LoggerMessage(EventId = 4547, Level = LogLevel.Warning,
        Message = "The job {Job} was not due again until {Former:u}, probably because the clock of a replica was "
            + "ahead. It now continues at {NextRun:u}. Check the clocks of all replicas")]
    internal static partial void ClockWasAhead(
        ILogger logger, string job, DateTimeOffset former, DateTimeOffset nextRun);

    [LoggerMessage(EventId = 4549, Level = LogLevel.Warning,
        Message = "Failed to check the progress of a batch. Retrying in {Pause}")]
    internal static partial void BatchCheckFailed(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4550, Level = LogLevel.Warning,
        Message = "Failed to release the queue {Queue} after stopping its runs. It continues within {Time}")]
    internal static partial void HoldNotReleased(ILogger logger, Exception exception, string queue, TimeSpan time);

    [LoggerMessage(EventId = 4530, Level = LogLevel.Warning,
        Message = "This process failed to record its event handlers, so other processes may not keep events for them. "
            + "Retrying in {Pause}")]
    internal static partial void HandlersNotRecorded(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4531, Level = LogLevel.Warning,
        Message = "Other processes of this application recorded event handlers that this process does not have, so "
            + "their events are kept: {Handlers}. If a handler was renamed, add its old name to "
            + "[HandlerName(FormerNames)], or both receive each event. If it was removed, retire it after the update "
            + "with IJobScheduler.RetireHandlerAsync")]
    internal static partial void HandlersAreGone(ILogger logger, string handlers);

    [LoggerMessage(EventId = 4532, Level = LogLevel.Warning,
        Message = "The handler {Handler} was retired, but this process still has it and recorded it again. The handler "
            + "may have missed events in the meantime")]
    internal static partial void RetiredTooEarly(ILogger logger, string handler);

    [LoggerMessage(EventId = 4551, Level = LogLevel.Warning,
        Message = "Work of {Name} waits for a replica that can read it. {Problem} This is logged once")]
    internal static partial void WorkIsUnreadable(ILogger logger, string name, string problem);

    [LoggerMessage(EventId = 4560, Level = LogLevel.Information,
        Message = "Moved {Count} stored runs that had no queue into the queues")]
    internal static partial void RunsMoved(ILogger logger, int count);

    [LoggerMessage(EventId = 4561, Level = LogLevel.Warning,
        Message = "The delayed command {Command} and an enqueued command both had the ID {RunId}. Both are kept, and "
            + "one of them now has the ID {NewRunId}")]
    internal static partial void IdWasShared(ILogger logger, string command, Guid runId, Guid newRunId);

    [LoggerMessage(EventId = 4562, Level = LogLevel.Information,
        Message = "Imported {Jobs} jobs and {Runs} runs from {Store}, which is now empty. Remove its registration")]
    internal static partial void StoreImported(ILogger logger, int jobs, int runs, string store);
}
