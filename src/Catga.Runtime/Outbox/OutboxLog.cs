using Microsoft.Extensions.Logging;

namespace Catga.Outbox;

/// <summary>Event IDs 1200 to 1299.</summary>
internal static partial class OutboxLog
{
    [LoggerMessage(EventId = 1200, Level = LogLevel.Warning,
        Message = "Publishing {Name} {MessageId} from the outbox failed on attempt {Attempt}; retrying in {Delay}")]
    internal static partial void PublicationFailed(
        ILogger logger, Exception exception, string name, Guid messageId, int attempt, TimeSpan delay);

    [LoggerMessage(EventId = 1201, Level = LogLevel.Error,
        Message = "Publishing {Name} {MessageId} from the outbox failed {Attempts} times; the message is now a dead "
            + "letter")]
    internal static partial void BecameDeadLetter(
        ILogger logger, Exception exception, string name, Guid messageId, int attempts);

    [LoggerMessage(EventId = 1202, Level = LogLevel.Warning,
        Message = "The outbox relay is stopping: {Reason}")]
    internal static partial void RelayStopped(ILogger logger, string reason);

    [LoggerMessage(EventId = 1203, Level = LogLevel.Error,
        Message = "The outbox store cannot be read or written; the relay will retry in {Delay}")]
    internal static partial void StoreFailed(ILogger logger, Exception exception, TimeSpan delay);

    [LoggerMessage(EventId = 1204, Level = LogLevel.Error,
        Message = "The outbox has too many dead letters; the oldest one, {Name} {MessageId}, was removed")]
    internal static partial void DeadLetterDropped(ILogger logger, string name, Guid messageId);
}
