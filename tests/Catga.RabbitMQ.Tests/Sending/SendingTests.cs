using System.Diagnostics;
using System.Text;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Tests.Broker;
using Catga.RabbitMQ.Tests.Receiving;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Sending;

public sealed class SendingTests(RabbitMqFixture broker)
{
    private const string Name = "shop.order-placed";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_message_of_the_outbox_arrives_as_JSON_with_its_metadata_as_properties()
    {
        await using TestService shop = await TestService.StartAsync(broker);
        await using ExternalConsumerQueue receiver = await ExternalConsumerQueue.StartAsync(broker, shop, Name);
        using Activity request = new Activity("request").Start();

        _ = await shop.Get<IMediator>().SendAsync(new PlaceOrder(7), TestToken);
        BasicGetResult message = await receiver.ReceiveAsync();

        Assert.Equal("""{"orderId":7,"total":9.99}""", Encoding.UTF8.GetString(message.Body.Span));
        Assert.True(Guid.TryParse(message.BasicProperties.MessageId, out _));
        Assert.Equal(
            ("application/json", Name, shop.Name, DeliveryModes.Persistent),
            (message.BasicProperties.ContentType, message.BasicProperties.Type, message.BasicProperties.AppId,
                message.BasicProperties.DeliveryMode));
        string trace = Encoding.UTF8.GetString((byte[])message.BasicProperties.Headers!["traceparent"]!);
        Assert.Contains(request.TraceId.ToString(), trace);
    }

    [Fact]
    public async Task An_existing_message_format_can_be_matched_with_options_alone()
    {
        string exchange = $"events-{Guid.NewGuid():N}";
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        await channel.ExchangeDeclareAsync(exchange, "direct", durable: false, cancellationToken: TestToken);
        await using TestService shop = await TestService.StartAsync(
            broker,
            bus =>
            {
                bus.ExchangeType = "direct";
                bus.ExchangeIsDurable = false;
                bus.NameOf = type => type.Name;
            },
            services => services.Configure<MessageSerializerOptions>(messages => messages.UsesDeclaredNames = true),
            exchange);
        await using ExternalConsumerQueue receiver = await ExternalConsumerQueue.StartAsync(broker, shop, nameof(OrderPlaced));

        await shop.PublishAsync(new OrderPlaced(7, 9.99m));
        BasicGetResult message = await receiver.ReceiveAsync();

        Assert.Equal("""{"OrderId":7,"Total":9.99}""", Encoding.UTF8.GetString(message.Body.Span));
    }

    [Fact]
    public async Task A_message_that_no_queue_receives_is_reported_unless_that_is_allowed()
    {
        await using TestService strict = await TestService.StartAsync(broker);
        await using TestService tolerant = await TestService.StartAsync(broker, bus => bus.RequiresQueue = false);

        InvalidOperationException refusal =
            await Assert.ThrowsAsync<InvalidOperationException>(() => strict.PublishAsync(new OrderPlaced(7, 1)));
        await tolerant.PublishAsync(new OrderPlaced(7, 1));

        Assert.StartsWith($"No queue receives the message '{Name}'", refusal.Message);
    }

    [Fact]
    public async Task A_message_that_is_too_large_is_refused_and_does_not_harm_the_connection()
    {
        await using TestService shop = await TestService.StartAsync(broker, bus =>
        {
            bus.RequiresQueue = false;
            bus.MaxMessageBytes = 25;
        });

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => shop.PublishAsync(new OrderPlaced(1_000_000, 1)));
        await shop.PublishAsync(new OrderPlaced(1, 1));

        Assert.Contains("RabbitMqOptions.MaxMessageBytes", refusal.Message);
    }

    [Fact]
    public async Task A_message_that_is_too_large_for_the_broker_is_refused_and_does_not_end_the_session()
    {
        await using TestService shop = await TestService.StartAsync(broker, bus => bus.RequiresQueue = false);
        BrokerSession session = await shop.Get<BrokerConnection>().GetSessionAsync(TestToken);
        MonthClosed large = new(new('a', RabbitMqFixture.MaxMessageBytes));

        InvalidOperationException[] refusals =
        [
            await Assert.ThrowsAsync<InvalidOperationException>(() => shop.PublishAsync(large)),
            await Assert.ThrowsAsync<InvalidOperationException>(() => shop.PublishAsync(large)),
        ];
        await shop.PublishAsync(new MonthClosed("May"));

        Assert.All(refusals, refusal => Assert.Contains($"{RabbitMqFixture.MaxMessageBytes}", refusal.Message));
        Assert.False(session.Ended.IsCompleted);
    }

    [Fact]
    public async Task A_user_who_may_not_send_still_receives_and_can_send_as_soon_as_it_is_allowed()
    {
        Uri address = broker.AddressOf(RabbitMqServer.UserWithoutSending);
        await using TestService shop = await TestService.StartAsync(broker, bus =>
        {
            bus.Broker = address;
            bus.Exchange = $"closed-{Guid.NewGuid():N}";
            bus.RequiresQueue = false;
        });
        BrokerSession session = await shop.Get<BrokerConnection>().GetSessionAsync(TestToken).InTimeAsync();

        BusUnavailableException refusal =
            await Assert.ThrowsAsync<BusUnavailableException>(() => shop.PublishAsync(new MonthClosed("May")));
        await shop.WaitForHealthAsync(HealthStatus.Unhealthy, "lacks a permission");
        await broker.AllowAllAsync(RabbitMqServer.UserWithoutSending);
        await Poll.UntilAsync("The message is sent", async () => await TrySendAsync(shop));

        Assert.Contains("lacks a permission", refusal.Message);
        Assert.Equal(HealthStatus.Healthy, (await shop.CheckHealthAsync()).Status);
        Assert.False(session.Ended.IsCompleted);
    }

    [Fact]
    public async Task An_exchange_with_conflicting_arguments_is_reported_and_the_service_recovers_by_itself()
    {
        string exchange = $"taken-{Guid.NewGuid():N}";
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);
        await channel.ExchangeDeclareAsync(exchange, "direct", durable: false, cancellationToken: TestToken);

        await using TestService shop =
            await TestService.StartAsync(broker, bus => bus.RequiresQueue = false, name: exchange);
        await shop.WaitForHealthAsync(HealthStatus.Unhealthy, "inequivalent arg");
        await channel.ExchangeDeleteAsync(exchange, cancellationToken: TestToken);
        await shop.WaitForHealthAsync(HealthStatus.Healthy);

        await shop.PublishAsync(new OrderPlaced(7, 1));
    }

    [Fact]
    public async Task A_user_who_may_not_declare_can_use_what_others_have_declared()
    {
        await using TestService owner = await TestService.StartAsync(broker);
        await using ExternalConsumerQueue receiver = await ExternalConsumerQueue.StartAsync(broker, owner, Name);
        Uri address = broker.AddressOf(RabbitMqServer.UserWithoutDeclaring);

        await using TestService refused =
            await TestService.StartAsync(broker, bus => bus.Broker = address, name: owner.Name);
        await refused.WaitForHealthAsync(HealthStatus.Unhealthy, "lacks a permission");
        await refused.WaitForHealthAsync(HealthStatus.Unhealthy, "4.2.6 and 4.3.0 still require the configure");
        await using TestService guest = await TestService.StartAsync(
            broker,
            bus =>
            {
                bus.Broker = address;
                bus.DeclaresTopology = false;
            },
            name: owner.Name);
        await guest.PublishAsync(new OrderPlaced(7, 1));

        Assert.NotNull(await receiver.ReceiveAsync());
    }

    [Fact]
    public async Task A_missing_externally_declared_exchange_or_queue_is_reported_until_it_exists()
    {
        await using TestService shop = await TestService.StartAsync(
            broker, bus => (bus.DeclaresTopology, bus.RequiresQueue) = (false, false));
        await shop.WaitForHealthAsync(HealthStatus.Unhealthy, "no exchange");
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);

        await channel.ExchangeDeclareAsync(shop.Name, "topic", durable: true, cancellationToken: TestToken);
        foreach (string queue in (string[])[$"{shop.Name}.failed", shop.Name])
        {
            await shop.WaitForHealthAsync(HealthStatus.Unhealthy, $"no queue '{queue}'");
            await channel.QueueDeclareAsync(
                queue, durable: true, exclusive: false, autoDelete: false, cancellationToken: TestToken);
        }

        await shop.WaitForHealthAsync(HealthStatus.Healthy);

        await shop.PublishAsync(new OrderPlaced(7, 1));
    }

    private static async Task<bool> TrySendAsync(TestService shop)
    {
        try
        {
            await shop.PublishAsync(new MonthClosed("May"));
            return true;
        }
        catch (BusUnavailableException)
        {
            return false;
        }
    }

    [Fact]
    public async Task Publishing_without_a_connection_throws_an_exception_with_the_reason()
    {
        await using TestService shop =
            await TestService.StartAsync(broker, bus => bus.Broker = new("amqp://127.0.0.1:1"));
        await shop.WaitForHealthAsync(HealthStatus.Unhealthy, "Connection failed");
        using CancellationTokenSource patience = new();
        await patience.CancelAsync();

        BusUnavailableException failure = await Assert.ThrowsAsync<BusUnavailableException>(
            () => shop.Get<IMessageBus>()
                .PublishAsync(shop.Get<MessageWriter>().Write(new OrderPlaced(7, 1)), patience.Token)
                .AsTask());

        Assert.Contains("Connection failed", failure.Message);
    }
}
