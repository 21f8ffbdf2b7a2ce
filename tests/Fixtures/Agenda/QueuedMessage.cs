using System.Text;
using RabbitMQ.Client;

namespace Agenda;

/// <summary>A message in a queue of RabbitMQ, in a form that can be stored as JSON.</summary>
/// <param name="Queue">The queue.</param>
/// <param name="Exchange">The exchange to which the message was sent.</param>
/// <param name="RoutingKey">The routing key.</param>
/// <param name="Properties">All properties of AMQP, without the headers.</param>
/// <param name="Headers">The headers: texts, numbers and truth values.</param>
/// <param name="Body">The content.</param>
public sealed record QueuedMessage(
    string Queue,
    string Exchange,
    string RoutingKey,
    BasicProperties Properties,
    IReadOnlyDictionary<string, object?> Headers,
    string Body)
{
    /// <summary>Waits for a message, and removes it from its queue.</summary>
    internal static async Task<QueuedMessage> TakeAsync(Uri broker, string queue, CancellationToken cancellationToken)
    {
        await using IConnection connection =
            await new ConnectionFactory { Uri = broker }.CreateConnectionAsync(cancellationToken);
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: cancellationToken);
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
        BasicGetResult? taken;
        while ((taken = await channel.BasicGetAsync(queue, autoAck: true, cancellationToken)) is null)
            await timer.WaitForNextTickAsync(cancellationToken);

        return new(
            queue,
            taken.Exchange,
            taken.RoutingKey,
            new BasicProperties(taken.BasicProperties) { Headers = null },
            (taken.BasicProperties.Headers ?? new Dictionary<string, object?>(StringComparer.Ordinal)).ToDictionary(
                header => header.Key,
                header => header.Value is byte[] text ? Encoding.UTF8.GetString(text) : header.Value,
                StringComparer.Ordinal),
            Encoding.UTF8.GetString(taken.Body.Span));
    }
}
