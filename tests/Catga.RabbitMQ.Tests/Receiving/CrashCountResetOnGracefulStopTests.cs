using Catga.RabbitMQ.Formats;
using Catga.RabbitMQ.Receiving;
using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Receiving;

public sealed class CrashCountResetOnGracefulStopTests(RabbitMqFixture broker)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_graceful_stop_resets_the_crash_count_of_a_slow_message()
    {
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        BasicProperties blamed = new()
        {
            MessageId = "slow", Type = "bank.endless", Headers = new Dictionary<string, object?> { [HeaderNames.Crashes] = 2 },
        };

        TestService shop = await TestService.StartAsync(broker);
        await using (shop)
        {
            await shop.WaitForHealthAsync(HealthStatus.Healthy);
            await channel.BasicPublishAsync("", shop.Name, mandatory: true, blamed, "{}"u8.ToArray(), TestToken);
            await Poll.UntilAsync("the handler runs", () => Task.FromResult(shop.Get<ConsumedQueueRegistry>().Find(shop.Name)!.RunningCount == 1));
        }

        BasicGetResult waiting =
            await Poll.UntilAsync("the message is back", () => channel.BasicGetAsync(shop.Name, autoAck: true, TestToken));
        Assert.Equal((0, 0u), (waiting.BasicProperties.ReadNumber(HeaderNames.Crashes), waiting.MessageCount));
    }
}
