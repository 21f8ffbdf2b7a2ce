namespace Catga.Messaging;

/// <summary>
/// Thrown by a bus that is temporarily unable to send any message. The outbox then keeps the message for as long as
/// necessary. After other exceptions, it eventually dead-letters the message.
/// </summary>
/// <param name="message">Why the bus cannot send.</param>
/// <param name="cause">The exception that was thrown by the connection, if any.</param>
public sealed class BusUnavailableException(string message, Exception? cause = null)
    : InvalidOperationException(message, cause);
