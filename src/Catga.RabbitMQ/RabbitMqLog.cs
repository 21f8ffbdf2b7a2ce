using Microsoft.Extensions.Logging;

namespace Catga.RabbitMQ;

/// <summary>Event IDs 4600 to 4699.</summary>
internal static partial class RabbitMqLog
{
    [LoggerMessage(EventId = 4600, Level = LogLevel.Information, Message = "Connected to RabbitMQ at {Host}:{Port}")]
    internal static partial void Connected(ILogger logger, string host, int port);

    [LoggerMessage(EventId = 4601, Level = LogLevel.Error,
        Message = "There is no connection to RabbitMQ. Catga keeps retrying. {Problem}")]
    internal static partial void Disconnected(ILogger logger, string problem);

    [LoggerMessage(EventId = 4602, Level = LogLevel.Warning,
        Message = "Handling {Name} {MessageId} has failed {Attempts} times. Retrying in {Delay}. {Reason}")]
    internal static partial void Failed(
        ILogger logger, Exception? exception, string name, Guid messageId, string reason, int attempts, TimeSpan delay);

    [LoggerMessage(EventId = 4603, Level = LogLevel.Error,
        Message = "{Name} {MessageId} could not be handled, and was moved to the dead-letter queue {Queue}. {Reason}")]
    internal static partial void GivenUp(
        ILogger logger, Exception? exception, string name, Guid messageId, string reason, string queue);

    [LoggerMessage(EventId = 4604, Level = LogLevel.Error,
        Message = "A message in the queue {Queue} cannot be read, and was dead-lettered. {Reason}")]
    internal static partial void Unreadable(ILogger logger, string queue, string reason);

    [LoggerMessage(EventId = 4605, Level = LogLevel.Warning,
        Message = "Failed to notify the sender that its message in the queue {Queue} failed. {Reason}")]
    internal static partial void FailureNotReported(ILogger logger, string queue, string reason);

    [LoggerMessage(EventId = 4606, Level = LogLevel.Error,
        Message = "{Problem} Such messages stay in the service's RabbitMQ queue.")]
    internal static partial void NotMoved(ILogger logger, string problem);

    [LoggerMessage(EventId = 4607, Level = LogLevel.Information,
        Message = "The prefetch count of the queue {Queue} is now {Count}, which is the number of messages that can be "
            + "handled before the broker's acknowledgment timeout")]
    internal static partial void PrefetchChanged(ILogger logger, string queue, int count);

    [LoggerMessage(EventId = 4608, Level = LogLevel.Warning,
        Message = "The message {MessageId} has a different ID in its content. Catga detects duplicates by the "
            + "message_id property. Set Catga:RabbitMq:PrefersIdInContent to true if a duplicate can have a new "
            + "message_id, or to false otherwise")]
    internal static partial void TwoIds(ILogger logger, Guid messageId);

    [LoggerMessage(EventId = 4609, Level = LogLevel.Warning,
        Message = "CATGA4609: The broker rejected a second connection, so one connection both sends and receives. "
            + "Allow two connections per process, or receiving stops while the broker is low on memory or disk space. "
            + "{Reason}")]
    internal static partial void OneConnection(ILogger logger, string reason);

    [LoggerMessage(EventId = 4610, Level = LogLevel.Information,
        Message = "The service uses the queue {Queue}, and sends messages as {Sender}")]
    internal static partial void Named(ILogger logger, string queue, string sender);

    [LoggerMessage(EventId = 4611, Level = LogLevel.Warning,
        Message = "CATGA4611: The application {Application} has the same tables as this one, but receives messages for "
            + "{Handler} from another queue, '{Queue}', so each message arrives twice. Give both the same "
            + "Catga:RabbitMq:Queue, then drain and delete the unused queue. If that application no longer exists, "
            + "delete its 'bus/…' rows from CatgaFences, as described in docs/reference/service.md")]
    internal static partial void TwoQueues(ILogger logger, string application, string handler, string queue);

    [LoggerMessage(EventId = 4612, Level = LogLevel.Warning,
        Message = "CATGA4612: The application {Application} has the same tables as this one, but handles {Name} with "
            + "another class, {Class}. Each message takes effect in only one of them. If they are two services, give "
            + "each its own tables with UseCatga(prefix: …), or its own schema or database. If that application no "
            + "longer exists, delete its 'bus/…' rows from CatgaFences, as described in docs/reference/service.md")]
    internal static partial void TwoServices(ILogger logger, string application, string name, string @class);

    [LoggerMessage(EventId = 4613, Level = LogLevel.Information,
        Message = "The message {MessageId} was redelivered without an acknowledgment. Catga moves it to the end of the "
            + "queue {Queue} in case it crashes the process")]
    internal static partial void Requeued(ILogger logger, string? messageId, string queue);

    [LoggerMessage(EventId = 4614, Level = LogLevel.Error,
        Message = "The poison message {MessageId} is dead-lettered to the queue {Queue}. {Reason}")]
    internal static partial void Poison(ILogger logger, string? messageId, string queue, string reason);

    [LoggerMessage(EventId = 4615, Level = LogLevel.Warning,
        Message = "The sender of {Name} is waiting for a response, as MassTransit's IRequestClient does. Catga handles "
            + "the message but sends no response, so the caller times out. Call this service over HTTP instead, or "
            + "respond with an event")]
    internal static partial void NoResponse(ILogger logger, string name);
}
