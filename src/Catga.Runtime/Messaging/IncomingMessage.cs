namespace Catga.Messaging;

/// <summary>An external message type that has a handler in this service.</summary>
/// <param name="Name">The name that identifies the message outside this process.</param>
/// <param name="Type">The type of the message.</param>
public sealed record IncomingMessage(string Name, Type Type)
{
    /// <summary>The queue that receives the message, as specified by <see cref="FromBusAttribute.Queue"/>.</summary>
    /// <value>Default: null, which means the service's queue.</value>
    public string? Queue { get; init; }
}
