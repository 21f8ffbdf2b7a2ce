using System.Text.Json;
using RabbitMQ.Client;

namespace Catga.RabbitMQ;

/// <summary>Configures the broker connection and the message format.</summary>
public sealed class RabbitMqOptions
{
    /// <summary>The broker address, including the user, password and virtual host.</summary>
    /// <value>Default: <c>amqp://guest:guest@localhost</c>.</value>
    public Uri Broker { get; set; } = new("amqp://guest:guest@localhost");

    /// <summary>
    /// The nodes of a broker cluster, such as <c>rabbit-1</c> or <c>rabbit-2:5673</c>. The service connects to any node
    /// that responds. <see cref="Broker"/> supplies all other values, including the port if a host has none.
    /// </summary>
    /// <value>Default: none, which means the host in <see cref="Broker"/>.</value>
    public IReadOnlyList<string> Hosts { get; set; } = [];

    /// <summary>Configures the connection, for example for TLS.</summary>
    /// <value>Default: null.</value>
    public Action<ConnectionFactory>? ConfigureConnection { get; set; }

    /// <summary>
    /// Whether messages use the format and exchanges of MassTransit 8, so that this service can exchange messages with
    /// MassTransit services.
    /// </summary>
    /// <value>Default: false, which means JSON with AMQP properties.</value>
    public bool UsesMassTransit { get; set; }

    /// <summary>
    /// The exchange to which all messages are sent. With MassTransit's format, each type has its own.
    /// </summary>
    /// <value>Default: <c>catga</c>.</value>
    public string Exchange { get; set; } = "catga";

    /// <summary>The type of <see cref="Exchange"/>. The routing key is the message name.</summary>
    /// <value><c>topic</c>, <c>direct</c> or <c>fanout</c>. Default: <c>topic</c>.</value>
    public string ExchangeType { get; set; } = global::RabbitMQ.Client.ExchangeType.Topic;

    /// <summary>Whether <see cref="Exchange"/> survives a broker restart.</summary>
    /// <value>Default: true.</value>
    public bool ExchangeIsDurable { get; set; } = true;

    /// <summary>Whether this service declares exchanges, queues and bindings.</summary>
    /// <value>Default: true. Use false if they are declared elsewhere, or if the broker user lacks permission.</value>
    public bool DeclaresTopology { get; set; } = true;

    /// <summary>
    /// Whether publishing fails if no queue receives the message. The outbox then retries the message, and eventually
    /// keeps it as a dead letter.
    /// </summary>
    /// <value>Default: true. Use false if this service's messages do not need a receiver.</value>
    public bool RequiresQueue { get; set; } = true;

    /// <summary>Returns the name of a message type on this bus, such as <c>type => type.Name</c>.</summary>
    /// <value>
    /// Default: null, which means the name from <see cref="MessageNameAttribute"/>, or the full type name.
    /// </value>
    public Func<Type, string>? NameOf { get; set; }

    /// <summary>Finds the ID in the content of a received message if the sender does not set the ID property.</summary>
    /// <value>Default: null.</value>
    public Func<JsonElement, Guid>? MessageId { get; set; }

    /// <summary>Whether <see cref="MessageId"/> also applies to messages that have the ID property.</summary>
    /// <value>Default: null, which means false, with one warning if a message has two different IDs.</value>
    public bool? PrefersIdInContent { get; set; }

    /// <summary>
    /// The maximum message size in bytes. Larger messages are rejected before they are sent. The limit also applies to
    /// enqueued and received messages, unless <c>MessageSerializerOptions.MaxPayloadBytes</c> is set.
    /// </summary>
    /// <value>Default: 16,777,216 (16 MiB), which RabbitMQ allows since version 4.</value>
    public int MaxMessageBytes { get; set; } = 16 * 1024 * 1024;

    /// <summary>The service's queue, which all its replicas share.</summary>
    /// <value>
    /// Default: null, which means the name of the application, or of the first application that shares its tables.
    /// </value>
    public string? Queue { get; set; }

    /// <summary>The concurrency limit for messages, shared by all queues without their own limit.</summary>
    /// <value>1 to 1,000. Default: 16. With 1, all messages are handled as if they had the same key.</value>
    public int MaxParallelMessages { get; set; } = 16;

    /// <summary>
    /// Whether messages with the same key stay in order, even with several replicas and when a message fails. One
    /// replica then receives all messages, and the others wait until it stops.
    /// </summary>
    /// <value>Default: false. Each replica then preserves the order until a message has to wait for a retry.</value>
    public bool KeepsOrder { get; set; }

    /// <summary>
    /// The delay after each failed attempt to handle a message. After the last attempt, the message moves to the queue
    /// for failed messages.
    /// </summary>
    /// <value>Zero, or 1 s to 1 day each. Default: 0, 0, 10 s, 1 min and 10 min.</value>
    public IReadOnlyList<TimeSpan> RetryDelays { get; set; } =
        [TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10)];

    /// <summary>The timeout for a message's handlers. Catga cancels them before the broker times out.</summary>
    /// <value>
    /// More than zero, at most 25 min, or five sixths of a longer <see cref="AcknowledgementTimeout"/>. Default: 20
    /// min.
    /// </value>
    public TimeSpan HandlerTimeout { get; set; } = TimeSpan.FromMinutes(20);

    /// <summary>
    /// How long the broker waits for an acknowledgment. The service fetches only as many messages as it can handle in
    /// this time. RabbitMQ before 3.12 uses its <c>consumer_timeout</c> instead. If that is shorter, the service loses
    /// its connection once, and then adapts to it.
    /// </summary>
    /// <value>1 s to 7 days. Default: 30 min.</value>
    public TimeSpan AcknowledgementTimeout { get; set; } = TimeSpan.FromMinutes(30);

    /// <summary>How long running handlers can continue at shutdown before they are canceled.</summary>
    /// <value>Zero to 1 day. The host's shutdown timeout also applies. Default: 10 s.</value>
    public TimeSpan StopTimeout { get; set; } = TimeSpan.FromSeconds(10);

    internal Dictionary<string, RabbitMqQueueOptions> Queues { get; } = new(StringComparer.Ordinal);

    internal Dictionary<Type, RabbitMqMessageOptions> Messages { get; } = [];

    /// <summary>Returns the limit and retry options for one queue.</summary>
    /// <param name="name">
    /// The queue name, as set in <see cref="FromBusAttribute.Queue"/> or <see cref="Queue"/>.
    /// </param>
    /// <returns>The same object for each call with this name.</returns>
    public RabbitMqQueueOptions ForQueue(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Queues.GetValueOrDefault(name) ?? (Queues[name] = new());
    }

    /// <summary>Returns the exchange and routing key options for one message type.</summary>
    /// <typeparam name="TMessage">The message type. With MassTransit, it can also be a message interface.</typeparam>
    /// <returns>The same object for each call with this type.</returns>
    public RabbitMqMessageOptions<TMessage> ForMessage<TMessage>() => (RabbitMqMessageOptions<TMessage>)(
        FindRouting(typeof(TMessage)) ?? (Messages[typeof(TMessage)] = new RabbitMqMessageOptions<TMessage>()));

    internal RabbitMqMessageOptions? FindRouting(Type? message) =>
        message is null ? null : Messages.GetValueOrDefault(message);
}
