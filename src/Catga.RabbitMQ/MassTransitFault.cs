namespace Catga.RabbitMQ;

/// <summary>
/// Reports that a consumer permanently failed to handle a message, like MassTransit's <c>Fault&lt;T&gt;</c>.
/// </summary>
/// <remarks>Handlers receive this event if <see cref="RabbitMqOptions.UsesMassTransit"/> is set.</remarks>
/// <typeparam name="TMessage">The message type, or a type named after its base class or interface.</typeparam>
/// <param name="Message">The message.</param>
/// <param name="Exceptions">The exceptions that the last attempt threw.</param>
/// <param name="FaultedMessageId">The message ID.</param>
/// <param name="Timestamp">When the last attempt failed, in UTC.</param>
[FromBus]
public sealed record MassTransitFault<TMessage>(
    TMessage Message,
    IReadOnlyList<MassTransitFaultCause> Exceptions,
    Guid? FaultedMessageId = null,
    DateTime Timestamp = default) : INotification;

/// <summary>
/// Reports that a consumer permanently failed to handle a message of any type, like MassTransit's <c>Fault</c>.
/// </summary>
/// <param name="Exceptions">The exceptions that the last attempt threw.</param>
/// <param name="FaultMessageTypes">The types of the message, such as <c>urn:message:Shop:OrderPlaced</c>.</param>
/// <param name="FaultedMessageId">The message ID.</param>
/// <param name="Timestamp">When the last attempt failed, in UTC.</param>
[FromBus]
[MessageName("MassTransit:Fault")]
public sealed record MassTransitFault(
    IReadOnlyList<MassTransitFaultCause> Exceptions,
    IReadOnlyList<string>? FaultMessageTypes = null,
    Guid? FaultedMessageId = null,
    DateTime Timestamp = default) : INotification;

/// <summary>An exception that a consumer threw.</summary>
/// <param name="ExceptionType">The full name of the exception type.</param>
/// <param name="Message">The exception message.</param>
/// <param name="StackTrace">The stack trace.</param>
/// <param name="InnerException">The exception that caused this one.</param>
public sealed record MassTransitFaultCause(
    string? ExceptionType, string? Message, string? StackTrace = null, MassTransitFaultCause? InnerException = null);
