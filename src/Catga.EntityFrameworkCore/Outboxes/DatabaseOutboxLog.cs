using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Event ids 4100 to 4199.</summary>
internal static partial class DatabaseOutboxLog
{
    [LoggerMessage(EventId = 4100, Level = LogLevel.Error,
        Message = "The outbox in the database cannot be read or written; the relay tries again in {Delay}")]
    internal static partial void RelayFailed(ILogger logger, Exception exception, TimeSpan delay);

    [LoggerMessage(EventId = 4102, Level = LogLevel.Information,
        Message = "This process stops publishing the messages of the outbox: {Reason}")]
    internal static partial void Replaced(ILogger logger, string reason);

    [LoggerMessage(EventId = 4103, Level = LogLevel.Warning,
        Message = "PostgreSQL cannot tell this process about new messages, so those of other processes can wait for "
            + "some seconds")]
    internal static partial void NotificationFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4104, Level = LogLevel.Warning,
        Message = "Messages wait in the outbox, and nothing publishes them. Call AddOutboxRelay() where you register "
            + "the services, or AddOutboxProcessor() in a cluster")]
    internal static partial void HasNoRelay(ILogger logger);
}
