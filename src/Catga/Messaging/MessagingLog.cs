using Microsoft.Extensions.Logging;

namespace Catga.Messaging;

/// <summary>Event ids 1100 to 1199.</summary>
internal static partial class MessagingLog
{
    [LoggerMessage(
        EventId = 1100, Level = LogLevel.Debug,
        Message = "Delivered {Name} {MessageId} to the handlers of this process")]
    internal static partial void Delivered(ILogger logger, string name, Guid messageId);

    [LoggerMessage(
        EventId = 1101, Level = LogLevel.Warning,
        Message = "The inbox has not stored which handlers have succeeded with {Name} {MessageId}. Those without a "
            + "transaction run again")]
    internal static partial void NotRemembered(ILogger logger, Exception failure, string name, Guid messageId);

    [LoggerMessage(
        EventId = 1102, Level = LogLevel.Warning,
        Message = "{Name} {MessageId} is handled although its content does not fit: {Problem} This is logged once. To "
            + "refuse such messages, set Catga:Messages:RefusesIncompleteMessages")]
    internal static partial void Incomplete(ILogger logger, string name, Guid messageId, string problem);

    [LoggerMessage(
        EventId = 1110, Level = LogLevel.Warning,
        Message = "When {Type} is read from JSON, its own code changes {Member}, so a handler gets another value than "
            + "was sent. This is logged once. With Catga:Defaults 2, such a value is refused")]
    internal static partial void ChangedWhenRead(ILogger logger, Type type, string member);

    [LoggerMessage(
        EventId = 1111, Level = LogLevel.Warning,
        Message = "A DateTime with +00:00 in {Name} arrives in UTC, and not in the time zone of this machine. If a "
            + "handler needs the local time, call ToLocalTime(), or add a converter to MessageSerializerOptions.Json. "
            + "This is logged once, and not with Catga:Defaults 2")]
    internal static partial void ArrivesInUtc(ILogger logger, string name);

    [LoggerMessage(
        EventId = 1103, Level = LogLevel.Warning,
        Message = "The message {MessageId} has failed for {Handler}, which this process does not have. Only the "
            + "handlers of its queue get it. If the handler was renamed, give it its old name with [HandlerName]")]
    internal static partial void HandlerIsGone(ILogger logger, Guid messageId, string handler);
}
