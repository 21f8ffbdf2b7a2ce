namespace Catga.Cluster.DotNext;

/// <summary>Log messages of the DotNext engine. Event IDs 3800 to 3879.</summary>
internal static partial class DotNextLog
{
    [LoggerMessage(EventId = 3800, Level = LogLevel.Error,
        Message = "DotNext has stopped taking part in elections and cannot resume, so this node stops. Restart it")]
    internal static partial void Stopped(ILogger logger, Exception failure);

    [LoggerMessage(EventId = 3801, Level = LogLevel.Warning,
        Message = "This node rejected a request from {Address} to the cluster endpoint. Either the caller is not a "
            + "cluster node, or it has a different Cluster:Secret, or its clock differs by more than {Tolerance}")]
    internal static partial void Refused(ILogger logger, string address, TimeSpan tolerance);

    [LoggerMessage(EventId = 3802, Level = LogLevel.Warning,
        Message = "No majority confirmed this leader within {Milliseconds} ms in term {Term}, for example because the "
            + "process paused. New commands wait, and the other nodes may elect another leader. To tolerate longer "
            + "pauses, increase Cluster:ElectionTimeout, or lowerElectionTimeout if you configure DotNext yourself")]
    internal static partial void RenewalIsLate(ILogger logger, double milliseconds, long term);

    [LoggerMessage(EventId = 3803, Level = LogLevel.Warning,
        Message = "{Member} did not add this node to the cluster. This node keeps trying. {Reason}")]
    internal static partial void NotAdded(ILogger logger, string member, string reason);

    [LoggerMessage(EventId = 3804, Level = LogLevel.Warning, Message = "DotNext's requests to {Node} fail. {Reason}")]
    internal static partial void RequestsFail(ILogger logger, string node, string reason);
}
