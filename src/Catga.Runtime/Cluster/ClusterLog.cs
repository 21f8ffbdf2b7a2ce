using Microsoft.Extensions.Logging;

namespace Catga.Cluster;

/// <summary>Event IDs 3000 to 3099.</summary>
internal static partial class ClusterLog
{
    [LoggerMessage(EventId = 3000, Level = LogLevel.Warning,
        Message = "The forwarder threw an exception while sending {Request} {CommandId} to the leader {Leader}. It is "
            + "unknown whether the request was executed")]
    internal static partial void ForwarderFailed(
        ILogger logger, Exception exception, string request, Guid commandId, string leader);

    [LoggerMessage(EventId = 3001, Level = LogLevel.Error, Message = "The handler for {Message} {CommandId} failed")]
    internal static partial void HandlerFailed(ILogger logger, Exception exception, string message, Guid commandId);

    [LoggerMessage(EventId = 3010, Level = LogLevel.Information,
        Message = "Singleton task {Task} is starting in term {Term}")]
    internal static partial void TaskStarts(ILogger logger, string task, long term);

    [LoggerMessage(EventId = 3011, Level = LogLevel.Information,
        Message = "Singleton task {Task} stopped because this node is no longer the leader in term {Term}")]
    internal static partial void TaskEnded(ILogger logger, string task, long term);

    [LoggerMessage(EventId = 3012, Level = LogLevel.Warning,
        Message = "Singleton task {Task} has returned. It restarts only when this node next becomes the leader. To "
            + "keep the task running, loop until its cancellation token is canceled")]
    internal static partial void TaskReturned(ILogger logger, string task);

    [LoggerMessage(EventId = 3013, Level = LogLevel.Error,
        Message = "Singleton task {Task} failed. It will restart in {Delay}")]
    internal static partial void TaskFailed(ILogger logger, Exception exception, string task, TimeSpan delay);

    [LoggerMessage(EventId = 3014, Level = LogLevel.Error,
        Message = "Singleton task {Task} was canceled {Elapsed} ago but is still running. It cannot restart until it "
            + "ends, and another node may already be running it")]
    internal static partial void TaskIgnoresCancellation(ILogger logger, string task, TimeSpan elapsed);
}
