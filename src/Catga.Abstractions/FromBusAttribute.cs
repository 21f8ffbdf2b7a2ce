namespace Catga;

/// <summary>
/// Marks a command or a notification that other services send. A bus delivers it to its handler in this service.
/// </summary>
/// <remarks>
/// A service receives only messages with this attribute, and only if it has a handler for them. On a handler, the
/// attribute applies to the messages of this handler, so each handler of an event can have its own queue.
/// <see cref="MessageNameAttribute"/> sets the name that the message has on the bus.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class FromBusAttribute : Attribute
{
    /// <summary>
    /// The queue in which the message arrives, if the service has several. Use it for a queue that other services know
    /// by its name, in which messages already wait, or that must not hold up the others.
    /// </summary>
    /// <value>Default: null, which means the queue of the service.</value>
    public string? Queue { get; set; }
}
