namespace Catga.Store.Machine;

/// <summary>Event IDs 3300 to 3399.</summary>
internal static partial class StoreStateMachineLog
{
    [LoggerMessage(EventId = 3300, Level = LogLevel.Warning,
        Message = "This node's clock differs by {Difference} from the cluster time, {ClusterTime:u}. The store uses "
            + "the cluster time. Check time synchronization on this machine")]
    internal static partial void ClockIsWrong(ILogger logger, TimeSpan difference, DateTimeOffset clusterTime);

    [LoggerMessage(EventId = 3301, Level = LogLevel.Warning,
        Message = "The time in the store's log, {LogTime:u}, is ahead of the cluster time, {ClusterTime:u}, because a "
            + "previous leader's clock was wrong. The store continues from the time in its log, which never goes back")]
    internal static partial void LogIsAhead(ILogger logger, DateTimeOffset logTime, DateTimeOffset clusterTime);

    [LoggerMessage(EventId = 3302, Level = LogLevel.Information,
        Message = "The time in the store's log jumped forward by {Difference} to {ClusterTime:u}. Nothing was written "
            + "for a long time, or a clock was changed")]
    internal static partial void LogMovesOn(ILogger logger, TimeSpan difference, DateTimeOffset clusterTime);
}
