namespace Catga.Cluster.Forwarding.Values;

/// <summary>Event IDs 3250 to 3259.</summary>
internal static partial class ValuesLog
{
    [LoggerMessage(EventId = 3250, Level = LogLevel.Warning,
        Message = "{Message} behaves differently when a follower forwards it to the leader. {Problem} This is logged "
            + "once")]
    internal static partial void DiffersOnFollower(ILogger logger, string message, string problem);
}
