using System.Text;

namespace Catga.RabbitMQ;

/// <summary>The way of one type of message through the broker.</summary>
public abstract class RabbitMqMessageOptions
{
    private protected RabbitMqMessageOptions()
    {
    }

    /// <summary>The exchange to which the message is sent, and from which it is received.</summary>
    /// <value>Default: null, which means that of the service, or the one that MassTransit gives to the type.</value>
    public string? Exchange { get; set; }

    /// <summary>The type of the exchange: <c>topic</c>, <c>direct</c> or <c>fanout</c>.</summary>
    /// <value>Default: null, which means that of the service, or <c>fanout</c> with MassTransit.</value>
    public string? ExchangeType { get; set; }

    /// <summary>The routing keys, or patterns of them, for which this service receives the message.</summary>
    /// <value>
    /// Default: null, which means the name of the message. With MassTransit, it means all keys of a topic exchange, and
    /// the empty key of a direct one.
    /// </value>
    public IReadOnlyList<string>? BindingKeys { get; set; }

    /// <summary>Whether the message counts as not published if no queue receives it.</summary>
    /// <value>Default: null, which means <see cref="RabbitMqOptions.RequiresQueue"/>.</value>
    public bool? RequiresQueue { get; set; }

    /// <summary>Returns the routing key of a message; null if the application does not choose it.</summary>
    internal abstract string? FindRoutingKey(Func<object> read);
}

/// <summary>The way of a message through the broker. <see cref="RabbitMqOptions.ForMessage"/> returns it.</summary>
/// <typeparam name="TMessage">The type of the message.</typeparam>
public sealed class RabbitMqMessageOptions<TMessage> : RabbitMqMessageOptions
{
    internal RabbitMqMessageOptions()
    {
    }

    /// <summary>Returns the routing key with which a message is sent.</summary>
    /// <value>Default: null, which means the name of the message, or the empty key with MassTransit.</value>
    public Func<TMessage, string>? RoutingKey { get; set; }

    internal override string? FindRoutingKey(Func<object> read) => RoutingKey is null
        ? null
        : RoutingKey((TMessage)read()) is { } key && Encoding.UTF8.GetByteCount(key) <= byte.MaxValue
            ? key
            : throw new CatgaException(CatgaError.Permanent(
                $"The RoutingKey of ForMessage<{typeof(TMessage).Name}>() must return a text of at most 255 bytes."));
}
