using System.Text;

namespace Catga.RabbitMQ;

/// <summary>Routing options for one message type.</summary>
public abstract class RabbitMqMessageOptions
{
    private protected RabbitMqMessageOptions()
    {
    }

    /// <summary>The exchange to which the message is sent, and from which it is received.</summary>
    /// <value>
    /// Default: null, which means the service's exchange, or the one that MassTransit assigns to the type.
    /// </value>
    public string? Exchange { get; set; }

    /// <summary>The exchange type: <c>topic</c>, <c>direct</c> or <c>fanout</c>.</summary>
    /// <value>Default: null, which means the service's exchange type, or <c>fanout</c> with MassTransit.</value>
    public string? ExchangeType { get; set; }

    /// <summary>The routing keys or patterns for which this service receives the message.</summary>
    /// <value>
    /// Default: null, which means the message name. With MassTransit, it means all keys for a topic exchange, and the
    /// empty key for a direct exchange.
    /// </value>
    public IReadOnlyList<string>? BindingKeys { get; set; }

    /// <summary>Whether publishing fails if no queue receives the message.</summary>
    /// <value>Default: null, which means <see cref="RabbitMqOptions.RequiresQueue"/>.</value>
    public bool? RequiresQueue { get; set; }

    /// <summary>Returns the routing key of a message; null if the application does not choose it.</summary>
    internal abstract string? FindRoutingKey(Func<object> read);
}

/// <summary>Routing options for one message type, returned by <see cref="RabbitMqOptions.ForMessage"/>.</summary>
/// <typeparam name="TMessage">The type of the message.</typeparam>
public sealed class RabbitMqMessageOptions<TMessage> : RabbitMqMessageOptions
{
    internal RabbitMqMessageOptions()
    {
    }

    /// <summary>Returns the routing key for an outgoing message.</summary>
    /// <value>Default: null, which means the message name, or the empty key with MassTransit.</value>
    public Func<TMessage, string>? RoutingKey { get; set; }

    internal override string? FindRoutingKey(Func<object> read) => RoutingKey is null
        ? null
        : RoutingKey((TMessage)read()) is { } key && Encoding.UTF8.GetByteCount(key) <= byte.MaxValue
            ? key
            : throw new CatgaException(CatgaError.Permanent(
                $"The RoutingKey of ForMessage<{typeof(TMessage).Name}>() must return a string of at most 255 bytes."));
}
