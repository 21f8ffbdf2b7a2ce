namespace Catga.Messaging;

/// <summary>Describes how a message came to this service.</summary>
public sealed record MessageDelivery
{
    /// <summary>The source of the message, such as <c>queue billing</c>. A command handler can read it.</summary>
    public required string Origin { get; init; }

    /// <summary>The service that sent the message. Messages from different senders can have the same ID.</summary>
    /// <value>Null when the sender is unknown. Default: null.</value>
    public string? Sender { get; init; }

    /// <summary>Whether <see cref="Sender"/> is the name under which this service sends.</summary>
    internal bool HasOwnSender { get; init; }

    /// <summary>The kind of bus, for tracing.</summary>
    /// <value>Default: <c>catga</c>.</value>
    public string System { get; init; } = "catga";

    /// <summary>
    /// Whether the sender and the broker indicate that this is the message's first delivery. If so, a transaction need
    /// not look for a recorded reply before it calls the handler. If they are wrong, the attempt fails without changes,
    /// and the next attempt finds the reply.
    /// </summary>
    /// <value>Default: false.</value>
    public bool IsFirst { get; init; }

    /// <summary>
    /// The entry in <see cref="IMessageReceiver.Messages"/> for which the message arrived. Only the handlers for that
    /// entry's queue receive the message.
    /// </summary>
    /// <value>Default: null, which means the handlers of all queues.</value>
    public IncomingMessage? Entry { get; init; }

    /// <summary>The progress of the handlers, if the bus stores it with the message.</summary>
    internal HandlerProgress? Progress { get; init; }

    /// <summary>How many attempts to handle the message have failed.</summary>
    /// <value>Default: 0.</value>
    public int FailedAttempts { get; init; }

    /// <summary>How long the handlers can take before they are canceled.</summary>
    /// <value>Greater than zero. Default: 20 min.</value>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(20);
}
