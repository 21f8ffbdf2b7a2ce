using System.Text.Json;
using RabbitMQ.Client;

namespace Catga.RabbitMQ;

/// <summary>Describes the broker, and what the messages on it look like.</summary>
public sealed class RabbitMqOptions
{
    /// <summary>The address of the broker, with the user, the password and the virtual host.</summary>
    /// <value>Default: <c>amqp://guest:guest@localhost</c>.</value>
    public Uri Broker { get; set; } = new("amqp://guest:guest@localhost");

    /// <summary>
    /// The nodes of a broker that has several, such as <c>rabbit-1</c> or <c>rabbit-2:5673</c>. The service connects to
    /// any one that answers. <see cref="Broker"/> still says everything else, also the port of a host without one.
    /// </summary>
    /// <value>Default: none, which means the host of <see cref="Broker"/>.</value>
    public IReadOnlyList<string> Hosts { get; set; } = [];

    /// <summary>Changes the settings of the connection, for example for TLS.</summary>
    /// <value>Default: null.</value>
    public Action<ConnectionFactory>? ConfigureConnection { get; set; }

    /// <summary>
    /// Whether the messages have the format of MassTransit 8, and go through its exchanges. Services that use it can
    /// then send messages to this service, and receive them.
    /// </summary>
    /// <value>Default: false, which means JSON with the properties of AMQP.</value>
    public bool UsesMassTransit { get; set; }

    /// <summary>
    /// The exchange to which all messages are sent. With MassTransit's format, each type has its own.
    /// </summary>
    /// <value>Default: <c>catga</c>.</value>
    public string Exchange { get; set; } = "catga";

    /// <summary>The type of <see cref="Exchange"/>. The name of a message is its routing key.</summary>
    /// <value><c>topic</c>, <c>direct</c> or <c>fanout</c>. Default: <c>topic</c>.</value>
    public string ExchangeType { get; set; } = global::RabbitMQ.Client.ExchangeType.Topic;

    /// <summary>Whether <see cref="Exchange"/> still exists after a restart of the broker.</summary>
    /// <value>Default: true.</value>
    public bool ExchangeIsDurable { get; set; } = true;

    /// <summary>Whether this service declares exchanges, queues and bindings.</summary>
    /// <value>Default: true. Use false if somebody else declares them, or if the user may not do it.</value>
    public bool DeclaresTopology { get; set; } = true;

    /// <summary>
    /// Whether a message that no queue receives counts as not published. The outbox then tries it again, and keeps it
    /// as a dead letter in the end.
    /// </summary>
    /// <value>Default: true. Use false if nobody has to receive the messages of this service.</value>
    public bool RequiresQueue { get; set; } = true;

    /// <summary>Returns the name that a type of message has on this bus, such as <c>type => type.Name</c>.</summary>
    /// <value>
    /// Default: null. The name is then that of <see cref="MessageNameAttribute"/>, or the full name of the type.
    /// </value>
    public Func<Type, string>? NameOf { get; set; }

    /// <summary>Whether published messages have the member names of their types, such as <c>OrderId</c>.</summary>
    /// <value>Default: false, which means <c>orderId</c>. Both are understood when a message arrives.</value>
    public bool UsesDeclaredNames { get; set; }

    /// <summary>
    /// Finds the id in the content of a received message, if its sender does not set it as a property.
    /// </summary>
    /// <value>Default: null.</value>
    public Func<JsonElement, Guid>? MessageId { get; set; }

    /// <summary>Whether <see cref="MessageId"/> also finds the id of a message that has the property.</summary>
    /// <value>Default: null, which means false, with one warning if a message has two different ids.</value>
    public bool? PrefersIdInContent { get; set; }

    /// <summary>
    /// The maximum size of a message in bytes. Larger ones are refused before they are sent. It is also the limit for
    /// enqueued and received messages, unless <c>MessageSerializerOptions.MaxPayloadBytes</c> is set.
    /// </summary>
    /// <value>Default: 16,777,216 (16 MiB), which RabbitMQ allows since version 4.</value>
    public int MaxMessageBytes { get; set; } = 16 * 1024 * 1024;

    /// <summary>The queue of this service. All its replicas share it.</summary>
    /// <value>
    /// Default: null, which means the name of the application, or of the first one of those that share its tables.
    /// </value>
    public string? Queue { get; set; }

    /// <summary>How many messages are handled at the same time, of all queues without a limit of their own.</summary>
    /// <value>1 to 1,000. Default: 16. With 1, all messages are handled as if they had the same key.</value>
    public int MaxParallelMessages { get; set; } = 16;

    /// <summary>
    /// Whether messages with the same key keep their order although there are several replicas, and although one of
    /// the messages fails. One replica then receives all messages, and the others wait until it has ended.
    /// </summary>
    /// <value>
    /// Default: false. The order then holds inside each replica, until a message waits for a later attempt.
    /// </value>
    public bool KeepsOrder { get; set; }

    /// <summary>
    /// How long to wait after each failed attempt to handle a message. After the last one, the message goes to the
    /// queue of failed messages.
    /// </summary>
    /// <value>Zero, or 1 s to 1 day each. Default: 0, 0, 10 s, 1 min and 10 min.</value>
    public IReadOnlyList<TimeSpan> RetryDelays { get; set; } =
        [TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10)];

    /// <summary>How long the handlers of a message can take. They are cancelled before the broker gives up.</summary>
    /// <value>
    /// More than zero, at most 25 min, or five sixths of a longer <see cref="AcknowledgementTimeout"/>.
    /// Default: 20 min.
    /// </value>
    public TimeSpan HandlerTimeout { get; set; } = TimeSpan.FromMinutes(20);

    /// <summary>
    /// The <c>consumer_timeout</c> of the broker, which a client cannot read. The service fetches no more messages than
    /// it can handle in this time. If the broker waits for less, the service loses its connection once, and learns it.
    /// </summary>
    /// <value>1 s to 7 days. Default: 30 min.</value>
    public TimeSpan AcknowledgementTimeout { get; set; } = TimeSpan.FromMinutes(30);

    /// <summary>How long running handlers can go on when the service stops, before they are cancelled.</summary>
    /// <value>Zero to 1 day. The host's own timeout for stopping applies too. Default: 10 s.</value>
    public TimeSpan StopTimeout { get; set; } = TimeSpan.FromSeconds(10);

    internal Dictionary<string, RabbitMqQueueOptions> Queues { get; } = new(StringComparer.Ordinal);

    internal Dictionary<Type, RabbitMqMessageOptions> Messages { get; } = [];

    /// <summary>Returns the limits and retries of one queue, so that you can change them.</summary>
    /// <param name="name">The name that <see cref="FromBusAttribute.Queue"/> or <see cref="Queue"/> has.</param>
    /// <returns>The same object for each call with this name.</returns>
    public RabbitMqQueueOptions ForQueue(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Queues.GetValueOrDefault(name) ?? (Queues[name] = new());
    }

    /// <summary>Returns the exchange and the routing keys of a type of message, so that you can change them.</summary>
    /// <typeparam name="TMessage">The message. With MassTransit, it can also be an interface of messages.</typeparam>
    /// <returns>The same object for each call with this type.</returns>
    public RabbitMqMessageOptions<TMessage> ForMessage<TMessage>() => (RabbitMqMessageOptions<TMessage>)(
        FindWay(typeof(TMessage)) ?? (Messages[typeof(TMessage)] = new RabbitMqMessageOptions<TMessage>()));

    internal RabbitMqMessageOptions? FindWay(Type? message) =>
        message is null ? null : Messages.GetValueOrDefault(message);
}
