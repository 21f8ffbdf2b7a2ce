namespace Catga.Messaging;

/// <summary>Describes how a message came to this service.</summary>
public sealed record MessageDelivery
{
    /// <summary>
    /// Where the message comes from, such as <c>queue billing</c>. The handler of a command can read it.
    /// </summary>
    public required string Origin { get; init; }

    /// <summary>The service that has sent the message. Messages of different senders can have the same id.</summary>
    /// <value>Null when the sender is not known. Default: null.</value>
    public string? Sender { get; init; }

    /// <summary>The kind of the bus, for traces.</summary>
    /// <value>Default: <c>catga</c>.</value>
    public string System { get; init; } = "catga";

    /// <summary>
    /// Whether the sender and the broker say that nobody can have got this message before. A transaction then need not
    /// look for an earlier answer before it calls the handler. If they are wrong, the attempt fails and changes
    /// nothing, and the next one finds the answer.
    /// </summary>
    /// <value>Default: false.</value>
    public bool IsFirst { get; init; }

    /// <summary>
    /// The item of <see cref="IMessageReceiver.Messages"/> for which the message has arrived. Only the handlers of its
    /// queue get the message.
    /// </summary>
    /// <value>Default: null, which means the handlers of all queues.</value>
    public IncomingMessage? Entry { get; init; }

    /// <summary>What the handlers have done so far, if the bus keeps that with the message.</summary>
    internal HandlerProgress? Progress { get; init; }

    /// <summary>How many attempts to handle the message have failed.</summary>
    /// <value>Default: 0.</value>
    public int FailedAttempts { get; init; }

    /// <summary>How long the handlers can take before they are cancelled.</summary>
    /// <value>More than zero. Default: 20 min.</value>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(20);
}
