using Microsoft.Extensions.Logging;

namespace Catga.Messaging;

/// <summary>Event IDs 1100 to 1199.</summary>
internal static partial class MessagingLog
{
    [LoggerMessage(
        EventId = 1100, Level = LogLevel.Debug,
        Message = "Delivered {Name} {MessageId} to the handlers in this process")]
    internal static partial void Delivered(ILogger logger, string name, Guid messageId);

    [LoggerMessage(
        EventId = 1101, Level = LogLevel.Warning,
        Message = "The inbox could not record which handlers succeeded for {Name} {MessageId}. Handlers without a "
            + "transaction will run again")]
    internal static partial void NotRemembered(ILogger logger, Exception failure, string name, Guid messageId);

    [LoggerMessage(
        EventId = 1103, Level = LogLevel.Warning,
        Message = "Message {MessageId} has failed in {Handler}, which is not registered in this process. It is "
            + "delivered only to the handlers of its queue. If the handler was renamed, give it its old name with "
            + "[HandlerName]")]
    internal static partial void HandlerIsGone(ILogger logger, Guid messageId, string handler);
}
