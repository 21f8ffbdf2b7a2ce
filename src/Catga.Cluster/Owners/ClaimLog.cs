namespace Catga.Cluster.Owners;

/// <summary>Event IDs 5800 to 5899.</summary>
internal static partial class ClaimLog
{
    [LoggerMessage(EventId = 5800, Level = LogLevel.Warning,
        Message = "This node lost its claim on the key {Key} of {Name}, and possibly others, because no leader renewed "
            + "the lock in time. If an election or a process pause can take that long, increase "
            + "Cluster:Locks:TimeToLive ({TimeToLive})")]
    internal static partial void Lost(ILogger logger, string name, string key, TimeSpan timeToLive);

    [LoggerMessage(EventId = 5801, Level = LogLevel.Error,
        Message = "A cancellation callback failed when the claim on the key {Key} of {Name} ended")]
    internal static partial void CallbackFailed(ILogger logger, Exception exception, string name, string key);
}
