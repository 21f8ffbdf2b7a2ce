using System.Text;
using Catga.Messaging;
using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Receiving;

public sealed class FailedMessageAdministrationTests(RabbitMqFixture broker)
{
    // Since version 4.0, the broker deletes a message after so many deliveries, if the queue sets no other limit.
    private const int DeliveryLimit = 20;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_operator_reads_why_a_message_has_failed()
    {
        await using TestService shop = await StartAsync();
        Guid id = await SendAsync(shop, """{"orderId":7}""");
        Guid unreadable = await SendAsync(shop, "seven");

        IReadOnlyList<FailedDelivery> failed = await WaitForFailedAsync(shop, 2);

        FailedDelivery closed = failed.Single(message => message.Id == id);
        Assert.Equal(("bank.paid", "bank", 1), (closed.Name, closed.Sender, closed.Attempts));
        Assert.Equal("""{"orderId":7}""", Encoding.UTF8.GetString(closed.Payload.Span));
        Assert.Contains("The bank is closed.", closed.LastError);
        Assert.NotNull(closed.FailedAt);
        Assert.Equal("seven", Encoding.UTF8.GetString(failed.Single(message => message.Id == unreadable).Payload.Span));
    }

    [Fact]
    public async Task An_operator_can_discard_or_resend_each_failed_message()
    {
        await using TestService shop = await StartAsync();
        Guid discarded = await SendAsync(shop, """{"orderId":1}""");
        Guid repeated = await SendAsync(shop, """{"orderId":2}""");
        Guid kept = await SendAsync(shop, """{"orderId":3}""");
        await WaitForFailedAsync(shop, 3);
        IFailedDeliveries failed = shop.Get<IFailedDeliveries>();
        shop.Get<Bank>().Repair();

        Assert.True((await failed.DiscardAsync(discarded, TestToken)).IsSuccess);
        Assert.True((await failed.SendAgainAsync(repeated, TestToken)).IsSuccess);
        CatgaResult<Unit> again = await failed.DiscardAsync(discarded, TestToken);

        await Poll.UntilAsync(
            "the repeated message", () => shop.Get<HandlerCallRecorder>().Lines[^1].StartsWith("2 ", StringComparison.Ordinal));
        Assert.Equal(CatgaErrorCodes.NotFound, again.Error?.Code);
        Assert.Equal([kept], (await failed.GetFailedAsync(10, TestToken)).Select(message => message.Id));
        Assert.Equal(1, await failed.DiscardAllAsync(TestToken));
        Assert.Empty(await failed.GetFailedAsync(10, TestToken));
    }

    [Fact]
    public async Task A_failed_message_is_kept_no_matter_how_often_it_is_listed()
    {
        string name = $"shop-{Guid.NewGuid():N}";
        await DeclareAsync(name);
        await using TestService shop = await StartAsync(name);
        Guid id = await SendAsync(shop, """{"orderId":7}""");
        DateTimeOffset? failedAt = (await WaitForFailedAsync(shop, 1))[0].FailedAt;

        // A different maximum makes the service read the queue again.
        for (int max = 2; max < DeliveryLimit * 2; max++)
            await shop.Get<IFailedDeliveries>().GetFailedAsync(max, TestToken);

        FailedDelivery message = Assert.Single(await shop.Get<IFailedDeliveries>().GetFailedAsync(1, TestToken));
        Assert.Equal((id, failedAt), (message.Id, message.FailedAt));
        Assert.Contains("The bank is closed.", message.LastError);
    }

    [Fact]
    public async Task A_service_that_receives_nothing_has_no_failed_messages()
    {
        await using TestService shop = await TestService.StartAsync(
            broker, more: services => services.AddSingleton<IMessageReceiver, NoReceiver>());
        await shop.WaitForHealthAsync(HealthStatus.Healthy);

        Assert.Empty(await shop.Get<IFailedDeliveries>().GetFailedAsync(10, TestToken));
    }

    [Fact]
    public async Task Without_a_broker_each_call_throws_an_exception_with_the_reason()
    {
        int port = FreePorts.Choose(1)[0];
        await using TestService shop = await TestService.StartAsync(
            broker, bus => bus.Broker = new($"amqp://127.0.0.1:{port}"));
        IFailedDeliveries failed = shop.Get<IFailedDeliveries>();
        using CancellationTokenSource patience = new();
        Task[] callers =
        [
            failed.GetFailedAsync(10, patience.Token).AsTask(), failed.DiscardAllAsync(patience.Token).AsTask(),
        ];

        await patience.CancelAsync();

        foreach (Task caller in callers)
        {
            BusUnavailableException reason = await Assert.ThrowsAsync<BusUnavailableException>(() => caller);
            Assert.StartsWith("There is no connection to RabbitMQ.", reason.Message);
        }
    }

    private Task<TestService> StartAsync(string? name = null) => TestService.StartAsync(
        broker,
        bus => (bus.RetryDelays, bus.DeclaresTopology) = ([], name is null),
        services => services.AddSingleton(new Bank { Failures = int.MaxValue }),
        name);

    // Declares the queues externally, with the delivery limit that newer brokers apply by default.
    private async Task DeclareAsync(string name)
    {
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        await channel.ExchangeDeclareAsync(name, "topic", durable: true, cancellationToken: TestToken);
        Dictionary<string, object?> arguments = new()
        {
            [Headers.XQueueType] = "quorum", ["x-delivery-limit"] = DeliveryLimit,
        };
        foreach (string queue in new[] { name, $"{name}.failed" })
        {
            await channel.QueueDeclareAsync(
                queue, durable: true, exclusive: false, autoDelete: false, arguments, cancellationToken: TestToken);
        }

        await channel.QueueBindAsync(name, name, "#", cancellationToken: TestToken);
    }

    private async Task<Guid> SendAsync(TestService shop, string content)
    {
        var id = Guid.NewGuid();
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(
            new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true), TestToken);
        await channel.BasicPublishAsync(
            shop.Name,
            "bank.paid",
            mandatory: true,
            new BasicProperties { MessageId = $"{id}", AppId = "bank" },
            Encoding.UTF8.GetBytes(content),
            TestToken);
        return id;
    }

    private static async Task<IReadOnlyList<FailedDelivery>> WaitForFailedAsync(TestService shop, int count)
    {
        IReadOnlyList<FailedDelivery> failed = [];
        await Poll.UntilAsync(
            $"{count} failed messages",
            async () => (failed = await shop.Get<IFailedDeliveries>().GetFailedAsync(50, TestToken)).Count == count);
        return failed;
    }

    private sealed class NoReceiver : IMessageReceiver
    {
        public IReadOnlyCollection<IncomingMessage> Messages => [];

        public ValueTask<CatgaResult<Unit>> ReceiveAsync(
            MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }
}
