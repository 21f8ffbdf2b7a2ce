using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Broker;

/// <summary>The queue of another service that does not use Catga.</summary>
internal sealed class ExternalConsumerQueue(IConnection connection, IChannel channel, string queue) : IAsyncDisposable
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    /// <summary>Connects a new queue to the exchange of a service.</summary>
    internal static async Task<ExternalConsumerQueue> StartAsync(RabbitMqFixture broker, TestService service, string routingKey)
    {
        await service.WaitForHealthAsync(HealthStatus.Healthy);
        IConnection connection = await broker.ConnectAsync();
        IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        QueueDeclareOk queue = await channel.QueueDeclareAsync(cancellationToken: TestToken);
        await channel.QueueBindAsync(queue.QueueName, service.Name, routingKey, cancellationToken: TestToken);
        return new(connection, channel, queue.QueueName);
    }

    /// <summary>Waits for a message.</summary>
    internal async Task<BasicGetResult> ReceiveAsync()
    {
        BasicGetResult? message = null;
        await Poll.UntilAsync(
            $"a message in {queue}",
            async () => (message = await channel.BasicGetAsync(queue, autoAck: true, TestToken)) is not null);
        return message!;
    }

    public async ValueTask DisposeAsync()
    {
        await channel.DisposeAsync();
        await connection.DisposeAsync();
    }
}
