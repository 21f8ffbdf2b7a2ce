using Catga.TestKit.Brokers;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Faults;

/// <summary>A queue that gets a copy of every published message.</summary>
internal sealed class PublishedMessageRecorder(RabbitMqServer broker, string exchange)
{
    private const string Queue = "wire";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    internal async Task OpenAsync()
    {
        await using IConnection connection = await ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        await channel.ExchangeDeclareAsync(exchange, ExchangeType.Topic, durable: true, cancellationToken: TestToken);
        Dictionary<string, object?> quorum = new() { [Headers.XQueueType] = "quorum" };
        await channel.QueueDeclareAsync(
            Queue, durable: true, exclusive: false, autoDelete: false, quorum, cancellationToken: TestToken);
        await channel.QueueBindAsync(Queue, exchange, "#", cancellationToken: TestToken);
    }

    /// <summary>Counts the messages, and those that were published before.</summary>
    internal async Task<(int All, int Repeated)> CountAsync()
    {
        await using IConnection connection = await ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        HashSet<string?> ids = [];
        int all = 0;
        while (await channel.BasicGetAsync(Queue, autoAck: true, TestToken) is { } message)
        {
            all++;
            ids.Add(message.BasicProperties.MessageId);
        }

        return (all, all - ids.Count);
    }

    private Task<IConnection> ConnectAsync() =>
        new ConnectionFactory { Uri = broker.AddressOf(RabbitMqServer.User) }.CreateConnectionAsync(TestToken);
}
