using Microsoft.Extensions.Logging;

namespace Catga.Jobs;

/// <summary>Event ids 4500 to 4599.</summary>
internal static partial class JobLog
{
    [LoggerMessage(EventId = 4500, Level = LogLevel.Error,
        Message = "The run {RunId} of {Message} has thrown an exception")]
    internal static partial void Failed(ILogger logger, Exception exception, string message, Guid runId);

    [LoggerMessage(EventId = 4501, Level = LogLevel.Warning,
        Message = "The job {Job} is stored, but this node does not run it: {Reason}. Remove the job if no other "
            + "process has it, and it is not needed any more")]
    internal static partial void LeftAlone(ILogger logger, string job, string reason);

    [LoggerMessage(EventId = 4502, Level = LogLevel.Warning,
        Message = "This process stops running commands, and cannot store how the last ones have ended. Another process "
            + "repeats them")]
    internal static partial void OutcomesNotStored(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4503, Level = LogLevel.Warning,
        Message = "Jobs and delayed commands are only in the memory of the leader. They are lost when it ends. To keep "
            + "them, use the replicated store or the application's database")]
    internal static partial void OnlyInMemory(ILogger logger);

    [LoggerMessage(EventId = 4504, Level = LogLevel.Error,
        Message = "The jobs cannot be read or written. The next attempt is in {Pause}")]
    internal static partial void StoreFailed(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4506, Level = LogLevel.Warning,
        Message = "An attempt of the command {Message} with the id {RunId} has ended with the error {Error}")]
    internal static partial void ReturnedError(ILogger logger, string message, Guid runId, string error);

    [LoggerMessage(EventId = 4507, Level = LogLevel.Error,
        Message = "The run {RunId} of {Message} has failed permanently, after {Attempts} attempts: {Error}")]
    internal static partial void GivenUp(ILogger logger, string message, Guid runId, int attempts, string? error);

    [LoggerMessage(EventId = 4508, Level = LogLevel.Warning,
        Message = "The run of the job {Job} that was due at {DueAt:u} is skipped. {Reason}")]
    internal static partial void NotRun(ILogger logger, string job, DateTimeOffset dueAt, string? reason);

    [LoggerMessage(EventId = 4509, Level = LogLevel.Warning,
        Message = "Runs of the command {Message} wait, but this process has no handler for it")]
    internal static partial void UnknownCommand(ILogger logger, string message);

    [LoggerMessage(EventId = 4510, Level = LogLevel.Warning,
        Message = "The schedule \"{Schedule}\" of the job {Job} may not mean what you want: {Doubt}")]
    internal static partial void HasTwoMeanings(ILogger logger, string job, string schedule, string doubt);

    [LoggerMessage(EventId = 4511, Level = LogLevel.Warning,
        Message = "The command of the job {Job} is handled once for each MessageId, and Catga cannot set this id. Runs "
            + "with the same id do nothing. Make MessageId a stored member, or give the handler [NotHandledOnce]")]
    internal static partial void KeepsItsId(ILogger logger, string job);

    [LoggerMessage(EventId = 4512, Level = LogLevel.Warning,
        Message = "The delayed command {Message} will run without the headers of its caller, such as the tenant. "
            + "To keep them, use the defaults and the tables of version 2, or give its handler [Background]")]
    internal static partial void LosesHeaders(ILogger logger, string message);

    [LoggerMessage(EventId = 4513, Level = LogLevel.Warning,
        Message = "This process cannot store the heartbeat of its runs")]
    internal static partial void HeartbeatFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4514, Level = LogLevel.Error,
        Message = "This process cannot store the heartbeat of its runs, so another one may take them. It cancels "
            + "{Count} handlers")]
    internal static partial void CancelsRuns(ILogger logger, int count);

    [LoggerMessage(EventId = 4515, Level = LogLevel.Warning,
        Message = "The replica {Node} has missed its heartbeats. Its {Count} runs go back to their queues")]
    internal static partial void Rescued(ILogger logger, string? node, int count);

    [LoggerMessage(EventId = 4516, Level = LogLevel.Warning,
        Message = "Work is stuck. {Problems}")]
    internal static partial void StandsStill(ILogger logger, string problems);

    [LoggerMessage(EventId = 4517, Level = LogLevel.Warning,
        Message = "This process cannot maintain the queues and the history. The next attempt is in {Pause}")]
    internal static partial void UpkeepFailed(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4518, Level = LogLevel.Warning,
        Message = "Runs wait in the queue {Queue}, which no handler of this process names. It takes them all the same")]
    internal static partial void ServesLeftQueue(ILogger logger, string queue);

    [LoggerMessage(EventId = 4519, Level = LogLevel.Error,
        Message = "The job {Job}, which the application has saved before its start, was refused: {Reason}")]
    internal static partial void NotSaved(ILogger logger, string job, string reason);

    [LoggerMessage(EventId = 4520, Level = LogLevel.Warning,
        Message = "{Command} runs although a value may be lost. {Problem}")]
    internal static partial void MayBeRenamed(ILogger logger, string command, string problem);

    [LoggerMessage(EventId = 4521, Level = LogLevel.Warning,
        Message = "{Command} takes the place of the cancelled command {Id}. If a cancelled id must stay cancelled, set "
            + "Catga:Jobs:ReplacesCancelled to false. Either value turns this warning off")]
    internal static partial void ReplacesCancelled(ILogger logger, string command, Guid id);

    [LoggerMessage(EventId = 4522, Level = LogLevel.Warning,
        Message = "The call that enqueues or schedules {Command} has returned an error: {Error}")]
    internal static partial void NotAdded(ILogger logger, string command, CatgaError error);

    [LoggerMessage(EventId = 4523, Level = LogLevel.Information,
        Message = "The job {Job} now has the schedule \"{Schedule}\" of this process instead of \"{Former}\". Its next "
            + "run is due at {NextRun:u}")]
    internal static partial void Rescheduled(
        ILogger logger, string job, string schedule, string former, DateTimeOffset? nextRun);

    [LoggerMessage(EventId = 4540, Level = LogLevel.Error,
        Message = "The end of the run {RunId} of {Message} cannot be stored. The other runs go on, and this process "
            + "keeps trying. If the store will never take it, stop the run")]
    internal static partial void EndRefused(ILogger logger, Exception exception, string message, Guid runId);

    [LoggerMessage(EventId = 4541, Level = LogLevel.Warning,
        Message = "{Caller} has paused the queue {Queue}. No replica begins its runs until it is resumed")]
    internal static partial void QueuePaused(ILogger logger, string caller, string queue);

    [LoggerMessage(EventId = 4542, Level = LogLevel.Information, Message = "{Caller} has resumed the queue {Queue}")]
    internal static partial void QueueResumed(ILogger logger, string caller, string queue);

    [LoggerMessage(EventId = 4530, Level = LogLevel.Warning,
        Message = "This process cannot record its handlers, so others may not keep their events. The next attempt is "
            + "in {Pause}")]
    internal static partial void HandlersNotRecorded(ILogger logger, Exception exception, TimeSpan pause);

    [LoggerMessage(EventId = 4531, Level = LogLevel.Warning,
        Message = "Other processes of this application have had handlers that this one lacks, so their events are "
            + "kept: {Handlers}. If one was renamed, put its old name into [HandlerName(FormerNames)], or both get "
            + "each event. If it was removed, retire it after the update with "
            + "IJobScheduler.RetireHandlerAsync")]
    internal static partial void HandlersAreGone(ILogger logger, string handlers);

    [LoggerMessage(EventId = 4532, Level = LogLevel.Warning,
        Message = "The handler {Handler} was retired, but this process has it, and has recorded it again. It may have "
            + "missed events in between")]
    internal static partial void RetiredTooEarly(ILogger logger, string handler);

    [LoggerMessage(EventId = 4533, Level = LogLevel.Warning,
        Message = "No process has the handler {Handler} any more, so it is retired, and its {Count} waiting runs are "
            + "stopped. With Catga:Defaults = 2, they would wait until you retire it")]
    internal static partial void Retired(ILogger logger, string handler, int count);

    [LoggerMessage(EventId = 4534, Level = LogLevel.Warning,
        Message = "This application has removed the handler {Handler}. It is also retired for {Application}, which "
            + "does not run, so that its events no longer hold up other handlers. If that application starts again, "
            + "the handler misses the events until then. With AddCatgaModel(version: 2), they would wait in a queue")]
    internal static partial void RetiredForOther(ILogger logger, string handler, string application);
}
