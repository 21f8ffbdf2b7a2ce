using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Event IDs 4100 to 4189.</summary>
internal static partial class DatabaseOutboxLog
{
    [LoggerMessage(EventId = 4100, Level = LogLevel.Error,
        Message = "The relay failed to read or write the outbox in the database. Retrying in {Delay}")]
    internal static partial void RelayFailed(ILogger logger, Exception exception, TimeSpan delay);

    [LoggerMessage(EventId = 4102, Level = LogLevel.Information,
        Message = "This process stopped publishing outbox messages: {Reason}")]
    internal static partial void Replaced(ILogger logger, string reason);

    [LoggerMessage(EventId = 4103, Level = LogLevel.Warning,
        Message = "PostgreSQL cannot notify this process of new outbox messages, so messages from other processes may "
            + "be delayed by a few seconds")]
    internal static partial void NotificationFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4104, Level = LogLevel.Warning,
        Message = "Messages are waiting in the outbox, but nothing publishes them. Call AddOutboxRelay() when you "
            + "register services, or AddOutboxProcessor() in a cluster. If your own task publishes them, "
            + "register it with AddOutboxProcessor<TTask>() instead")]
    internal static partial void HasNoRelay(ILogger logger);
}
