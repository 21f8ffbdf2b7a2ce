namespace Catga.Cluster.KeyedTasks;

/// <summary>Event ids 5600 to 5699.</summary>
internal static partial class KeyedTaskLog
{
    [LoggerMessage(EventId = 5600, Level = LogLevel.Information, Message = "This node takes keys of {Task}: {Keys}")]
    internal static partial void Took(ILogger logger, string task, string keys);

    [LoggerMessage(EventId = 5601, Level = LogLevel.Information,
        Message = "This node gives up keys of {Task}, because {Reason}: {Keys}")]
    internal static partial void GivesUp(ILogger logger, string task, string keys, string reason);

    [LoggerMessage(EventId = 5602, Level = LogLevel.Warning,
        Message = "This node has lost keys of {Task}, because no leader renewed their locks in time: {Keys}. If an "
            + "election or a pause of a process can take that long, raise Cluster:Locks:TimeToLive ({TimeToLive})")]
    internal static partial void Lost(ILogger logger, string task, string keys, TimeSpan timeToLive);

    [LoggerMessage(EventId = 5603, Level = LogLevel.Error,
        Message = "The task {Task} for the key {Key} {Reason}, and starts again in {Pause}")]
    internal static partial void Failed(
        ILogger logger, Exception? exception, string task, string key, string reason, TimeSpan pause);

    [LoggerMessage(EventId = 5604, Level = LogLevel.Warning,
        Message = "The task {Task} for the key {Key} has failed after its cancellation")]
    internal static partial void FailedWhileEnding(ILogger logger, Exception exception, string task, string key);

    [LoggerMessage(EventId = 5605, Level = LogLevel.Warning,
        Message = "The task {Task} cannot start for the key {Key}, and perhaps for others, because the store has not "
            + "accepted its fencing token. This node tries again. {Reason}")]
    internal static partial void FenceFailed(
        ILogger logger, Exception? exception, string task, string key, string reason);

    [LoggerMessage(EventId = 5606, Level = LogLevel.Error,
        Message = "The source of the keys of {Task} {Reason}. This node keeps the keys that it has read before")]
    internal static partial void SourceFailed(ILogger logger, Exception exception, string task, string reason);

    [LoggerMessage(EventId = 5607, Level = LogLevel.Error, Message = "{Refusal}")]
    internal static partial void Refused(ILogger logger, string refusal);

    [LoggerMessage(EventId = 5608, Message = "{Problem}")]
    internal static partial void Problem(ILogger logger, LogLevel level, string problem);

    [LoggerMessage(EventId = 5609, Level = LogLevel.Warning,
        Message = "This node stops, and {Task} has not ended for these keys, which move when their locks expire: "
            + "{Keys}")]
    internal static partial void NotEnded(ILogger logger, string task, string keys);

    [LoggerMessage(EventId = 5610, Level = LogLevel.Error,
        Message = "A callback of the cancellation of {Task} for the key {Key} failed")]
    internal static partial void CallbackFailed(ILogger logger, Exception exception, string task, string key);

    [LoggerMessage(EventId = 5611, Level = LogLevel.Error,
        Message = "This node could not update its keyed tasks, and tries again")]
    internal static partial void RoundFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 5612, Level = LogLevel.Warning,
        Message = "This node takes keys of {Task} back, because no other node has taken them: {Keys}. Check that all "
            + "nodes list the same keys")]
    internal static partial void TookBack(ILogger logger, string task, string keys);
}
