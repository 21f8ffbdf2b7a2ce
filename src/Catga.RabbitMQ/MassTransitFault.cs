namespace Catga.RabbitMQ;

/// <summary>Says that a consumer has given a message up, like <c>Fault&lt;T&gt;</c> of MassTransit.</summary>
/// <remarks>A handler of this event gets it if <see cref="RabbitMqOptions.UsesMassTransit"/> is set.</remarks>
/// <typeparam name="TMessage">The message, or a type that has the name of its base class or interface.</typeparam>
/// <param name="Message">The message.</param>
/// <param name="Exceptions">What the last attempt has thrown.</param>
/// <param name="FaultedMessageId">The id of the message.</param>
/// <param name="Timestamp">When the last attempt has failed, in UTC.</param>
[FromBus]
public sealed record MassTransitFault<TMessage>(
    TMessage Message,
    IReadOnlyList<MassTransitFaultCause> Exceptions,
    Guid? FaultedMessageId = null,
    DateTime Timestamp = default) : INotification;

/// <summary>Says that any consumer has failed permanently with a message, like <c>Fault</c> of MassTransit.</summary>
/// <param name="Exceptions">What the last attempt has thrown.</param>
/// <param name="FaultMessageTypes">The types of the message, such as <c>urn:message:Shop:OrderPlaced</c>.</param>
/// <param name="FaultedMessageId">The id of the message.</param>
/// <param name="Timestamp">When the last attempt has failed, in UTC.</param>
[FromBus]
[MessageName("MassTransit:Fault")]
public sealed record MassTransitFault(
    IReadOnlyList<MassTransitFaultCause> Exceptions,
    IReadOnlyList<string>? FaultMessageTypes = null,
    Guid? FaultedMessageId = null,
    DateTime Timestamp = default) : INotification;

/// <summary>An exception that a consumer has thrown.</summary>
/// <param name="ExceptionType">The full name of its type.</param>
/// <param name="Message">Its text.</param>
/// <param name="StackTrace">Where it was thrown.</param>
/// <param name="InnerException">Its cause.</param>
public sealed record MassTransitFaultCause(
    string? ExceptionType, string? Message, string? StackTrace = null, MassTransitFaultCause? InnerException = null);
