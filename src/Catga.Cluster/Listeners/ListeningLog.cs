namespace Catga.Cluster.Listeners;

/// <summary>Event IDs 3260 to 3269.</summary>
internal static partial class ListeningLog
{
    [LoggerMessage(EventId = 3260, Level = LogLevel.Warning,
        Message = "CATGA3260: This node's certificate '{Subject}' is valid only until {Expiry:u}. Renew it, or the "
            + "other nodes will reject this node")]
    internal static partial void CertificateExpires(ILogger logger, string subject, DateTimeOffset expiry);
}
