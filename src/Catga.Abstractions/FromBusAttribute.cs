namespace Catga;

/// <summary>
/// Marks a command or a notification that other services send. A bus delivers it to its handler in this service.
/// </summary>
/// <remarks>
/// A service receives only messages that have this attribute and a handler in the service. On a handler, the attribute
/// applies to that handler's messages, so each event handler can have its own queue. <see cref="MessageNameAttribute"/>
/// sets the message's name on the bus.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class FromBusAttribute : Attribute
{
    /// <summary>
    /// The queue that receives the message, if the service has several. Use it for a queue that other services know by
    /// name, that already contains messages, or that must not block other queues.
    /// </summary>
    /// <value>Default: null, which means the service's queue.</value>
    public string? Queue { get; set; }
}
