namespace Catga.Cluster.Locks;

/// <summary>Event IDs 4400 to 4499.</summary>
internal static partial class LockLog
{
    [LoggerMessage(EventId = 4400, Level = LogLevel.Warning,
        Message = "The lock {Resource} was not granted within {Timeout}, although it may be free. {Reason}")]
    internal static partial void NotGranted(ILogger logger, string resource, TimeSpan timeout, string reason);

    [LoggerMessage(EventId = 4401, Level = LogLevel.Error,
        Message = "The lock {Resource} was not granted within {Timeout} during application startup, although it may be "
            + "free. {Reason}")]
    internal static partial void NotGrantedAtStart(ILogger logger, string resource, TimeSpan timeout, string reason);

    [LoggerMessage(EventId = 4402, Level = LogLevel.Information,
        Message = "The application is waiting for a lock before its server has started. Until the server starts, "
            + "{Endpoint} responds only to the other nodes")]
    internal static partial void ListensEarly(ILogger logger, string endpoint);

    [LoggerMessage(EventId = 4403, Level = LogLevel.Debug,
        Message = "This node could not renew overdue locks with the node at {Endpoint}")]
    internal static partial void CallFailed(ILogger logger, Exception exception, string endpoint);

    [LoggerMessage(EventId = 4404, Level = LogLevel.Error, Message = "A cancellation callback for the lost lock "
        + "{Resource} failed")]
    internal static partial void CallbackFailed(ILogger logger, Exception exception, string resource);

    [LoggerMessage(EventId = 4405, Level = LogLevel.Debug,
        Message = "This node could not read the leader's lease to extend its overdue locks")]
    internal static partial void WatchFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4406, Level = LogLevel.Information,
        Message = "This follower did not get the lock {Resource}. DistributedLock.TryAcquireAsync succeeds only "
            + "on the leader. To acquire a lock on any node, call IClusterCoordinator.Locks.TryAcquireAsync")]
    internal static partial void OnlyForLeader(ILogger logger, string resource);
}
