using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Sending;

/// <summary>A message that reached the broker but is not recorded as published would be sent a second time.</summary>
[Trait("Kind", "RealTime")]
public sealed class ShutdownDuringSendTests(RabbitMqFixture broker)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("the relay")]
    [InlineData("the connection")]
    public async Task Each_message_that_the_broker_has_got_counts_as_published(string stopped)
    {
        await using TestService shop = await TestService.StartAsync(broker);
        string queue = $"{shop.Name}-copies";
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        _ = await shop.Get<BrokerConnection>().GetSessionAsync(TestToken);
        await channel.QueueDeclareAsync(queue, durable: true, exclusive: false, autoDelete: false, cancellationToken: TestToken);
        await channel.QueueBindAsync(queue, shop.Name, "#", cancellationToken: TestToken);
        using CancellationTokenSource relay = new();
        int published = 0;
        Task sending = Task.WhenAll(Enumerable.Range(0, 50).Select(async order =>
        {
            while (true)
            {
                await shop.Get<IMessageBus>().PublishAsync(shop.Get<MessageWriter>().Write(new OrderPlaced(order, 9.99m)), relay.Token);
                Interlocked.Increment(ref published);
            }
        }));
        await Poll.UntilAsync("messages are published", () => Volatile.Read(ref published) > 200);

        await (stopped == "the relay" ? relay.CancelAsync() : shop.Get<BrokerConnection>().StopAsync(TestToken));

        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal((uint)published, await channel.QueueDeleteAsync(queue, cancellationToken: TestToken));
    }
}
