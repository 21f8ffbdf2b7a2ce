using System.Collections.Concurrent;
using Catga.Messaging;
using Catga.RabbitMQ;
using Catga.Service.Tests.Events.Shop;
using Catga.TestKit.Brokers;
using RabbitMQ.Client;

namespace Catga.Service.Tests.Events.Queues;

/// <summary>What a service with the default settings does with the messages of other senders.</summary>
public sealed class IncomingMessageIdTypeAndRetryTests(RabbitMqFixture broker)
{
    private const string Order = """{"orderId":7}""";

    [Fact]
    public async Task After_a_delay_only_the_failed_handler_runs_again_and_still_has_the_headers()
    {
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = call =>
            {
                call.FailIf(call is { Handler: "First", Count: 1 });
                if (call.Handler == "First")
                    call.Get<EventTestApplication>().CallLog.Enqueue(call.Get<ReceivedMessage>().Envelope!.Headers.GetValueOrDefault("x-tenant-id", "none"));

                return Task.CompletedTask;
            },
        }.StartAsync(services => AddFirst(services).AddNotificationHandler<Placed, Second<Placed>>());

        await broker.Address.SendAsync(
            shop.Name, Placed.Name, Order, message => message.Headers = new Dictionary<string, object?> { ["x-tenant-id"] = "acme" });
        await shop.WaitForCallLogAsync(4);

        Assert.Equal(["First", "Second", "First", "acme"], shop.CallLog);
    }

    [Fact]
    public async Task The_id_in_the_body_is_used_only_if_the_MessageId_property_is_missing()
    {
        ConcurrentQueue<Guid> ids = [];
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = call =>
            {
                ids.Enqueue(call.Get<ReceivedMessage>().Id);
                return Task.CompletedTask;
            },
        }.StartAsync(services => AddFirst(services, bus => bus.MessageId = content => content.GetProperty("id").GetGuid()));
        Guid[] sent = [Guid.NewGuid(), Guid.NewGuid()];

        await broker.Address.SendAsync(shop.Name, Placed.Name, Order, message => message.MessageId = $"{sent[0]}");
        await broker.Address.SendAsync(shop.Name, Placed.Name, $$"""{"id":"{{sent[1]}}","orderId":7}""", message => message.MessageId = null);
        await shop.UntilAsync("both messages", () => Task.FromResult(ids.Count == 2));

        Assert.Equal(sent.Order(), ids.Order());
    }

    [Fact]
    public async Task A_message_that_an_old_replica_does_not_know_waits_for_the_new_one()
    {
        string name = $"shop-{Guid.NewGuid():N}";
        await using (await StartAsync(isNew: true))
        {
            // The new version has bound the queue to the new message.
        }

        await using (EventTestApplication old = await StartAsync(isNew: false))
        {
            await broker.Address.SendAsync(name, Billed.Name, Order);
            await old.UntilAsync("the failure", () => Task.FromResult(old.Log.Contains(Billed.Name, StringComparison.Ordinal)));
        }

        await using EventTestApplication updated = await StartAsync(isNew: true);

        await updated.WaitForCallLogAsync(1);

        Task<EventTestApplication> StartAsync(bool isNew) => new EventTestApplication { Name = name }.StartAsync(services =>
        {
            AddFirst(services, bus => bus.RetryDelays = [.. Enumerable.Repeat(TimeSpan.FromSeconds(1), 100)]);
            if (isNew)
                services.AddNotificationHandler<Billed, First<Billed>>();
        });
    }

    [Fact]
    public async Task A_message_without_a_type_is_handled_if_its_queue_has_only_one_message_type()
    {
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services => AddFirst(services));

        await broker.Address.SendAsync(exchange: "", shop.Name, Order);

        await shop.WaitForCallLogAsync(1);
    }

    [Fact]
    public async Task A_message_that_another_queue_has_delayed_arrives_like_any_other()
    {
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services => AddFirst(services));
        Dictionary<string, object?> delay = new()
        {
            [Headers.XMessageTTL] = 1, [Headers.XDeadLetterExchange] = shop.Name, [Headers.XDeadLetterRoutingKey] = Placed.Name,
        };
        await broker.Address.UseChannelAsync(channel => channel.QueueDeclareAsync(
            $"{shop.Name}-later", durable: true, exclusive: false, autoDelete: false, delay, cancellationToken: EventTestApplication.TestToken));

        await broker.Address.SendAsync(exchange: "", $"{shop.Name}-later", Order);

        await shop.WaitForCallLogAsync(1);
    }

    private IServiceCollection AddFirst(IServiceCollection services, Action<RabbitMqOptions>? configure = null) =>
        services.AddBroker(broker.Address, configure).AddNotificationHandler<Placed, First<Placed>>();
}
