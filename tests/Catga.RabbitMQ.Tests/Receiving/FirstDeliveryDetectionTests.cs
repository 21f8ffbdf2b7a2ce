using System.Collections.Concurrent;
using Catga.Messaging;
using Catga.Outbox;
using Catga.RabbitMQ.Tests.Broker;
using Catga.RabbitMQ.Tests.Sending;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.RabbitMQ.Tests.Receiving;

/// <summary>A first delivery skips a database lookup, so no other delivery may be treated as the first.</summary>
public sealed class FirstDeliveryDetectionTests(RabbitMqFixture broker)
{
    [Fact]
    public async Task Only_the_first_delivery_of_a_new_message_counts_as_the_first()
    {
        FailingOnce receiver = new();
        await using TestService shop = await TestService.StartAsync(
            broker,
            bus => bus.RetryDelays = [TimeSpan.FromSeconds(1)],
            services => services.AddSingleton<IMessageReceiver>(receiver));
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
        MessageEnvelope message = shop.Get<MessageWriter>().Write(new OrderPlaced(7, 1));

        await PublishAsync(shop, new OutboxMessage(message) { CreatedAt = DateTimeOffset.UnixEpoch, IsFirst = true });
        await Poll.UntilAsync("the second attempt", () => receiver.Deliveries.Count == 2);
        await PublishAsync(shop, message);
        await Poll.UntilAsync("the message that was published again", () => receiver.Deliveries.Count == 3);

        Assert.Equal([true, false, false], receiver.Deliveries);
    }

    private static async Task PublishAsync(TestService shop, MessageEnvelope message) =>
        await shop.Get<IMessageBus>().PublishAsync(message, TestContext.Current.CancellationToken);

    private sealed class FailingOnce : IMessageReceiver
    {
        public ConcurrentQueue<bool> Deliveries { get; } = [];

        public IReadOnlyCollection<IncomingMessage> Messages { get; } = [new("shop.order-placed", typeof(OrderPlaced))];

        public ValueTask<CatgaResult<Unit>> ReceiveAsync(
            MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default)
        {
            Deliveries.Enqueue(delivery.IsFirst);
            return new(Deliveries.Count == 1 ? CatgaError.Unavailable("The shop is closed.") : Unit.Value);
        }
    }
}
