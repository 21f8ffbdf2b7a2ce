using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>Event ids 4700 to 4799.</summary>
internal static partial class WorkLeaseLog
{
    [LoggerMessage(EventId = 4700, Level = LogLevel.Warning,
        Message = "This process cannot renew the lease of the work '{Work}'")]
    internal static partial void RenewalFailed(ILogger logger, Exception exception, string work);

    [LoggerMessage(EventId = 4701, Level = LogLevel.Warning,
        Message = "This process has lost the lease of the work '{Work}', so what it has begun can be done again. If "
            + "the process or its database is often as slow as this, raise Catga:Database:RelayLease")]
    internal static partial void Lost(ILogger logger, string work);

    [LoggerMessage(EventId = 4750, Level = LogLevel.Warning,
        Message = "This process has ended {Count} database sessions of another one, which has been silent for "
            + "{Silence}. Their transactions are rolled back. That process is frozen, or cut off from the database")]
    internal static partial void SessionsEnded(ILogger logger, int count, TimeSpan silence);

    [LoggerMessage(EventId = 4751, Level = LogLevel.Warning, Message = "{Problem} The heartbeat keeps trying")]
    internal static partial void HeartbeatFailed(ILogger logger, Exception exception, string problem);

    [LoggerMessage(EventId = 4752, Level = LogLevel.Warning,
        Message = "This process has ended {Count} of its own database sessions, whose connections were lost during a "
            + "transaction. The database had not noticed that, so a gateway or a firewall probably drops connections")]
    internal static partial void OwnSessionsEnded(ILogger logger, int count);

    [LoggerMessage(EventId = 4760, Level = LogLevel.Warning,
        Message = "The heartbeat waits in a connection pooler such as PgBouncer. Long transactions have all of its "
            + "sessions, unless its database is down. Enlarge its pool, lower Catga:Database:BackgroundConnections so "
            + "that all replicas together stay below that size, or put [NotTransactional] on handlers that wait long")]
    internal static partial void WaitsForPooler(ILogger logger);

    [LoggerMessage(EventId = 4761, Level = LogLevel.Warning,
        Message = "Background work now has at most {Limit} transactions at once, to leave sessions of the pooler to "
            + "others. This limit rises by one every 30 seconds")]
    internal static partial void ConnectionsLowered(ILogger logger, int limit);
}
