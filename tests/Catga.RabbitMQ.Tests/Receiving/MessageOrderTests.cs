using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.RabbitMQ.Tests.Receiving;

/// <summary>Messages with the same key take effect in the order in which they were published.</summary>
[Collection(nameof(SharedExchangeCollection))]
public sealed class MessageOrderTests(RabbitMqFixture broker)
{
    private static readonly TimeSpan[] Later = [TimeSpan.FromSeconds(1)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_waits_for_an_earlier_one_with_its_key_but_not_for_others(bool usesMassTransit)
    {
        TaskCompletionSource opening = new();
        await using TestService shop = await StartAsync(
            new Bank { Opening = opening.Task }, bus => bus.UsesMassTransit = usesMassTransit);

        await PublishAsync(shop, "a1", "a2", "a3", "b1");
        await Poll.UntilAsync("the message with another key", () => StepsOf(shop).Length > 0);
        opening.SetResult();

        await Poll.UntilAsync("all messages", () => StepsOf(shop).Length == 4);
        Assert.Equal(["b1", "a1", "a2", "a3"], StepsOf(shop));
    }

    [Theory]
    [InlineData(false, "a2 a3 a1")]
    [InlineData(true, "a1 a2 a3")]
    public async Task A_delayed_retry_blocks_later_messages_with_its_key_only_with_KeepsOrder(
        bool keepsOrder, string expected)
    {
        TaskCompletionSource opening = new();
        await using TestService shop = await StartAsync(
            new Bank { Opening = opening.Task, Failures = 1 },
            bus => (bus.KeepsOrder, bus.RetryDelays) = (keepsOrder, Later));

        // The first message fails only when the others are in the queue, so it cannot return before them.
        await PublishAsync(shop, "a1", "a2", "a3");
        opening.SetResult();

        await Poll.UntilAsync("all messages", () => StepsOf(shop).Length == 3);
        Assert.Equal(expected.Split(' '), StepsOf(shop));
    }

    [Fact]
    public async Task With_KeepsOrder_one_replica_handles_all_messages_until_it_stops()
    {
        TaskCompletionSource never = new();
        await using TestService first =
            await StartAsync(new Bank { Opening = never.Task }, bus => bus.KeepsOrder = true);
        await PublishAsync(first, "b1");
        await using TestService second = await StartAsync(new Bank(), bus => bus.KeepsOrder = true, first.Name);
        await PublishAsync(second, "a1", "a2", "b2", "b3");
        await Poll.UntilAsync("what the first one can handle", () => StepsOf(first).Length == 3);

        await first.DisposeAsync();

        await Poll.UntilAsync("what the first one has left", () => StepsOf(second).Length == 2);
        Assert.Equal(["a1", "a2"], StepsOf(second));
    }

    private Task<TestService> StartAsync(Bank bank, Action<RabbitMqOptions> configure, string? name = null) =>
        TestService.StartAsync(broker, configure, services => services.AddSingleton(bank), name);

    private static string[] StepsOf(TestService shop) => shop.Get<HandlerCallRecorder>().Lines;

    private static async Task PublishAsync(TestService shop, params string[] steps)
    {
        foreach (string step in steps)
            await shop.PublishAsync(new Step(step), key: step[..1]);
    }
}

/// <summary>A message whose first letter is its key.</summary>
[FromBus]
internal sealed record Step(string Name) : INotification;

/// <summary>Only the step "a1" needs the bank.</summary>
internal sealed class StepHandler(Bank bank, HandlerCallRecorder callLog) : INotificationHandler<Step>
{
    public async ValueTask HandleAsync(Step notification, CancellationToken cancellationToken)
    {
        if (notification.Name == "a1")
        {
            await bank.Opening.WaitAsync(cancellationToken);
            if (bank.Fails())
                throw new InvalidOperationException("The bank is closed.");
        }

        callLog.Write(notification.Name);
    }
}
