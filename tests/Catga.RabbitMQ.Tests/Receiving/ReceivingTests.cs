using System.Diagnostics;
using System.Text;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Receiving;
using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Tests.Receiving;

public sealed class ReceivingTests(RabbitMqFixture broker)
{
    private static readonly TimeSpan[] Short = [TimeSpan.Zero, TimeSpan.FromSeconds(1)];

    // The broker checks this name, also when the service copies the message to another queue.
    private const string Sender = RabbitMqServer.UserWithoutDeclaring;

    private readonly Guid _id = Guid.NewGuid();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("bank.paid", """{"OrderId":7}""", "7 {0} from bank in queue {1}")]
    [InlineData("bank.closed", """{"month":"May"}""", "May {0}")]
    public async Task A_message_of_another_service_reaches_its_handler(string name, string content, string expected)
    {
        await using TestService shop = await StartAsync();

        await SendAsync(shop, name, content);

        await Poll.UntilAsync("the message", () => shop.Get<HandlerCallRecorder>().Lines.Length == 1);
        string line = expected
            .Replace("{0}", $"{_id}", StringComparison.Ordinal).Replace("{1}", shop.Name, StringComparison.Ordinal);
        Assert.Equal([line], shop.Get<HandlerCallRecorder>().Lines);
    }

    [Fact]
    public async Task An_existing_message_format_can_be_matched_with_options_alone()
    {
        await using TestService shop = await TestService.StartAsync(broker, bus =>
        {
            bus.ExchangeType = "direct";
            bus.ExchangeIsDurable = false;
            bus.NameOf = type => type.Name;
            bus.MessageId = content => content.GetProperty("Id").GetGuid();
        });

        await SendAsync(
            shop, name: null, $$"""{"Id":"{{_id}}","Month":"May"}""", routingKey: nameof(MonthClosed), hasId: false);

        await Poll.UntilAsync("the message", () => shop.Get<HandlerCallRecorder>().Lines.Length == 1);
        Assert.Equal([$"May {_id}"], shop.Get<HandlerCallRecorder>().Lines);
    }

    [Fact]
    public async Task A_message_that_fails_is_tried_again_at_once_and_later()
    {
        await using TestService shop = await StartAsync(failures: 2);

        await SendAsync(shop, "bank.paid", """{"orderId":7}""");

        await Poll.UntilAsync("the third attempt", () => shop.Get<HandlerCallRecorder>().Lines.Length == 3);
        Assert.Equal(["failed", "failed"], shop.Get<HandlerCallRecorder>().Lines[..2]);
        Assert.Equal(0, await shop.Get<IFailedDeliveries>().CountAsync(TestToken));
    }

    [Fact]
    public async Task Delays_that_differ_by_less_than_a_second_have_queues_of_their_own()
    {
        await using TestService shop =
            await StartAsync(failures: 2, delays: [TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1.25)]);

        await SendAsync(shop, "bank.paid", """{"orderId":7}""");

        await Poll.UntilAsync("the third attempt", () => shop.Get<HandlerCallRecorder>().Lines.Length == 3);
    }

    [Fact]
    public async Task A_message_that_always_fails_is_dead_lettered_until_somebody_sends_it_again()
    {
        await using TestService shop = await StartAsync(failures: 100, delays: [TimeSpan.Zero]);
        IFailedDeliveries failed = shop.Get<IFailedDeliveries>();

        await SendAsync(shop, "bank.paid", """{"orderId":7}""");
        await WaitForFailedAsync(failed, 1);
        shop.Get<Bank>().Repair();
        int sent = await failed.SendAgainAsync(cancellationToken: TestToken);
        await Poll.UntilAsync("the message that was sent again", () => shop.Get<HandlerCallRecorder>().Lines.Length == 3);

        Assert.Equal(1, sent);
        Assert.StartsWith("7 ", shop.Get<HandlerCallRecorder>().Lines[^1]);
        Assert.Equal(0, await failed.CountAsync(TestToken));
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("{}", false)]
    public async Task A_message_without_valid_content_or_id_is_dead_lettered_and_the_next_one_is_handled(
        string content, bool hasId)
    {
        await using TestService shop = await StartAsync();

        await SendAsync(shop, "bank.paid", content, hasId: hasId);
        await SendAsync(shop, "bank.paid", """{"orderId":7}""");

        await Poll.UntilAsync("the second message", () => shop.Get<HandlerCallRecorder>().Lines.Length == 1);
        await WaitForFailedAsync(shop.Get<IFailedDeliveries>(), 1);
    }

    [Fact]
    public async Task A_handler_that_takes_too_long_is_cancelled_and_its_message_is_dead_lettered()
    {
        await using TestService shop = await TestService.StartAsync(
            broker, bus => (bus.HandlerTimeout, bus.RetryDelays) = (TimeSpan.FromMilliseconds(50), []));

        await SendAsync(shop, "bank.endless", "{}");

        await WaitForFailedAsync(shop.Get<IFailedDeliveries>(), 1);
    }

    [Fact]
    public async Task A_message_is_requeued_if_another_attempt_could_exceed_the_acknowledgement_timeout()
    {
        await using TestService shop = await StartAsync(failures: 1);
        BasicProperties properties = new() { MessageId = $"{_id}", Type = "bank.paid" };
        BasicDeliverEventArgs delivery =
            new("", 1, false, shop.Name, "bank.paid", properties, """{"orderId":7}"""u8.ToArray(), TestToken);
        long longAgo = Stopwatch.GetTimestamp() - (10 * 60 * Stopwatch.Frequency);
        ReceivedDelivery arrival = new(
            delivery, shop.Get<ConsumedQueueRegistry>().Find(shop.Name)!, Key: null, longAgo, ChannelEnd: new TaskCompletionSource().Task);

        FailedMessageReplacement? replacement = await shop.Get<RetryingMessageProcessor>().HandleAsync(arrival, TestToken);

        Assert.Equal(shop.Name, replacement?.Copy?.RoutingKey);
    }

    [Fact]
    public async Task A_message_that_always_crashes_the_process_is_dead_lettered_and_can_be_resent()
    {
        string name = $"shop-{Guid.NewGuid():N}";
        await using (TestService former = await TestService.StartAsync(broker, name: name))
            await former.WaitForHealthAsync(HealthStatus.Healthy);
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        BasicProperties properties = new() { MessageId = $"{_id}" };
        await channel.BasicPublishAsync(
            name, "bank.closed", mandatory: true, properties, """{"month":"May"}"""u8.ToArray(), TestToken);

        // The end of a process closes its channel, which returns the message.
        int deliveries = 0;
        while (await channel.MessageCountAsync($"{name}.failed", TestToken) == 0)
        {
            Assert.InRange(deliveries, 0, 50);
            await using IChannel ending = await connection.CreateChannelAsync(cancellationToken: TestToken);
            if (await ending.BasicGetAsync(name, autoAck: false, TestToken) is not null)
                deliveries++;
        }

        await using TestService shop = await TestService.StartAsync(broker, name: name);
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
        await shop.Get<IFailedDeliveries>().SendAgainAsync(cancellationToken: TestToken);

        await Poll.UntilAsync("the message that was sent again", () => shop.Get<HandlerCallRecorder>().Lines.Length == 1);
        Assert.Equal(21, deliveries);
    }

    [Fact]
    public async Task A_queue_that_was_deleted_is_declared_again()
    {
        await using TestService shop = await StartAsync();
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);

        BrokerSession first = await shop.Get<BrokerConnection>().GetSessionAsync(TestToken);

        await channel.QueueDeleteAsync(shop.Name, cancellationToken: TestToken);
        IOException reason = await Assert.ThrowsAsync<IOException>(() => first.Ended.InTimeAsync());
        await shop.WaitForSessionAfterAsync(first);
        await SendAsync(shop, "bank.paid", """{"orderId":7}""");

        await Poll.UntilAsync("the message", () => shop.Get<HandlerCallRecorder>().Lines.Length == 1);
        Assert.Contains("deleted", reason.Message);
    }

    private Task<TestService> StartAsync(int failures = 0, IReadOnlyList<TimeSpan>? delays = null) =>
        TestService.StartAsync(
            broker,
            bus => bus.RetryDelays = delays ?? Short,
            services => services.AddSingleton(new Bank { Failures = failures }));

    private async Task SendAsync(
        TestService shop, string? name, string content, string? routingKey = null, bool hasId = true)
    {
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
        await using IConnection connection = await broker.ConnectAsync(Sender);
        await using IChannel channel = await connection.CreateChannelAsync(
            new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true), TestToken);
        await channel.BasicPublishAsync(
            shop.Name,
            routingKey ?? name!,
            mandatory: true,
            new BasicProperties { MessageId = hasId ? $"{_id}" : null, Type = name, AppId = "bank", UserId = Sender },
            Encoding.UTF8.GetBytes(content),
            TestToken);
    }

    private static Task WaitForFailedAsync(IFailedDeliveries failed, int count)
    {
        long found = 0;
        return Poll.UntilAsync(
            $"{count} failed messages", async () => (found = await failed.CountAsync(TestToken)) == count);
    }
}
