using Catga.Messaging;
using Catga.RabbitMQ;
using Catga.Service.Tests.Events.Shop;
using Catga.TestKit.Brokers;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using RabbitMQ.Client;

namespace Catga.Service.Tests.Events.Queues;

/// <summary>What deployments and operators do to a service that receives messages.</summary>
public sealed class QueueResendRebindAndShutdownTests(RabbitMqFixture broker)
{
    private const string Order = """{"orderId":7}""";

    [Fact]
    public async Task A_failed_message_follows_its_handler_to_another_queue()
    {
        string name = $"shop-{Guid.NewGuid():N}";
        await using (EventTestApplication before = await StartAsync<InServiceQueue>(new() { Name = name, Script = FailUnlessFirst }))
        {
            await before.PublishAsync(new Placed(7));
            await WaitForFailuresAsync(before, 1);
        }

        await using EventTestApplication after = await StartAsync<InOwnQueue>(new() { Name = name });
        _ = await after.Get<IFailedDeliveries>().SendAgainAsync(cancellationToken: EventTestApplication.TestToken);
        await after.WaitForCallLogAsync(1);

        Assert.Equal([nameof(InOwnQueue)], after.CallLog);
    }

    [Fact]
    public async Task Failed_messages_with_the_same_id_or_maximum_size_headers_are_all_listed_and_can_be_resent()
    {
        await using EventTestApplication shop = await StartAsync<InServiceQueue>(new() { Script = FailUnlessFirst });
        IFailedDeliveries failures = shop.Get<IFailedDeliveries>();

        await broker.Address.SendAsync(shop.Name, Placed.Name, Order, message => message.MessageId = "7");
        await broker.Address.SendAsync(shop.Name, Placed.Name, """{"orderId":8}""", message => message.MessageId = "7");
        await broker.Address.SendAsync(
            shop.Name, Placed.Name, Order, message => message.Headers = new Dictionary<string, object?> { ["pad"] = new string('x', 130_900) });
        await WaitForFailuresAsync(shop, 3);

        Assert.Equal(3, shop.CallLog.Count(entry => entry == nameof(InServiceQueue)));
        Assert.Equal(3, (await failures.GetFailedAsync(10, EventTestApplication.TestToken)).Count);
        Assert.Equal(3, await failures.SendAgainAsync(cancellationToken: EventTestApplication.TestToken));
    }

    [Fact]
    public async Task The_binding_is_restored_after_its_exchange_is_deleted_and_recreated()
    {
        FakeTimeProvider clock = new();
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services => services
            .AddSingleton<TimeProvider>(clock).AddBroker(broker.Address).AddNotificationHandler<Placed, First<Placed>>());
        await broker.Address.UseChannelAsync(async channel =>
        {
            await channel.ExchangeDeleteAsync(shop.Name, cancellationToken: EventTestApplication.TestToken);
            await channel.ExchangeDeclareAsync(shop.Name, ExchangeType.Topic, durable: true, cancellationToken: EventTestApplication.TestToken);
        });

        clock.Advance(TimeSpan.FromSeconds(30));

        await shop.UntilAsync("a queue for the message", async () =>
            await Record.ExceptionAsync(() => broker.Address.SendAsync(shop.Name, Placed.Name, Order)) is null);
        await shop.WaitForCallLogAsync(1);
    }

    [Fact]
    public async Task Stopping_lets_the_running_handler_finish_and_starts_no_new_one()
    {
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using EventTestApplication shop = await new EventTestApplication
        {
            Settings = ["Catga:RabbitMq:StopTimeout=00:02:00"], Script = call => mayEnd.Task.WaitAsync(call.Cancelled),
        }.StartAsync(services => services.AddBroker(broker.Address).AddNotificationHandler<Placed, First<Placed>>());
        await shop.PublishAsync(new Placed(1), key: "one");
        await shop.PublishAsync(new Placed(2), key: "one");
        await shop.WaitForCallLogAsync(1);

        Task stopping = shop.Services.GetServices<IHostedService>()
            .Single(service => service.GetType().Assembly == typeof(RabbitMqOptions).Assembly).StopAsync(EventTestApplication.TestToken);
        mayEnd.SetResult();
        await stopping;
        await shop.UntilAsync("the second message returns", async () => await broker.Address.CountAsync(shop.Name) > 0);

        Assert.Equal((1, 1u), (shop.CallLog.Count, await broker.Address.CountAsync(shop.Name)));
    }

    [Fact]
    public async Task A_routing_key_that_is_too_long_is_rejected_with_a_clear_error()
    {
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services => services.AddMessage<Billed>()
            .AddBroker(broker.Address, bus => bus.ForMessage<Billed>().RoutingKey = _ => new('x', 256)));

        CatgaException refusal = await Assert.ThrowsAsync<CatgaException>(() => shop.PublishAsync(new Billed(7)));

        Assert.Contains("RoutingKey of ForMessage<Billed>() must return a string of at most 255 bytes", refusal.Message);
    }

    private static Task FailUnlessFirst(Call call)
    {
        call.FailIf(call.Handler != "First");
        return Task.CompletedTask;
    }

    private static Task WaitForFailuresAsync(EventTestApplication shop, int count) =>
        shop.UntilAsync("the failures", async () => await shop.Get<IFailedDeliveries>().CountAsync(EventTestApplication.TestToken) == count);

    private Task<EventTestApplication> StartAsync<THandler>(EventTestApplication app)
        where THandler : Scripted<Placed> => app.StartAsync(services => services
        .AddBroker(broker.Address, bus => bus.RetryDelays = [])
        .AddNotificationHandler<Placed, First<Placed>>().AddNotificationHandler<Placed, THandler>());

    [HandlerName("receipts")]
    internal sealed class InServiceQueue(IServiceProvider scope) : Scripted<Placed>(scope);

    [HandlerName("receipts")]
    [FromBus(Queue = "receipts")]
    internal sealed class InOwnQueue(IServiceProvider scope) : Scripted<Placed>(scope);
}
