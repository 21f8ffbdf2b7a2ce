using System.Collections.Concurrent;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Tests.Broker;
using Catga.RabbitMQ.Tests.Sending;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.RabbitMQ.Tests.Receiving;

public sealed class OutOfOrderAcknowledgementTests(RabbitMqFixture broker)
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(150)]
    public async Task A_slow_message_holds_up_no_other_and_is_not_acknowledged_with_them(int slow)
    {
        const int Messages = 300;
        TaskCompletionSource end = new();
        SlowReceiver receiver = new($"{slow}", end.Task);
        await using TestService shop =
            await TestService.StartAsync(broker, more: services => services.AddSingleton<IMessageReceiver>(receiver));
        BrokerSession first = await shop.Get<BrokerConnection>().GetSessionAsync(TestContext.Current.CancellationToken);

        await Task.WhenAll(Enumerable.Range(0, Messages).Select(key => shop.PublishAsync(new OrderPlaced(key, 1), $"{key}")));
        await Poll.UntilAsync("all messages", () => receiver.Keys.Count == Messages);
        bool wasRefused = first.Ended.IsCompleted;
        first.End(new IOException("A test has interrupted the connection."));
        await shop.WaitForSessionAfterAsync(first);
        end.SetResult();

        Assert.False(wasRefused);
        await Poll.UntilAsync("the slow message again", () => receiver.Keys.Count(key => key == $"{slow}") == 2);
    }

    private sealed class SlowReceiver(string slowKey, Task end) : IMessageReceiver
    {
        public ConcurrentQueue<string?> Keys { get; } = [];

        public IReadOnlyCollection<IncomingMessage> Messages { get; } = [new("shop.order-placed", typeof(OrderPlaced))];

        public async ValueTask<CatgaResult<Unit>> ReceiveAsync(
            MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default)
        {
            Keys.Enqueue(envelope.Key);
            if (envelope.Key == slowKey)
                await end.WaitAsync(cancellationToken);
            return Unit.Value;
        }
    }
}
