using System.Collections.Concurrent;
using Catga.RabbitMQ;
using Catga.Service.Tests.Events.Shop;
using Catga.TestKit.Brokers;
using MassTransit;

namespace Catga.Service.Tests.Events.Interop;

/// <summary>The exchanges and the failures of a service with MassTransit. The tests share its exchanges.</summary>
public sealed class MassTransitExchangeAndFaultTests(RabbitMqFixture broker)
{
    private readonly ConcurrentQueue<string> _received = [];

    [Fact]
    public async Task A_message_with_an_entity_name_uses_that_exchange()
    {
        await using MassTransitTestService carrier = await MassTransitTestService.StartAsync(broker.Address, _ => { });
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services =>
            AddBroker(services).AddNotificationHandler<ParcelWeighed, First<ParcelWeighed>>());

        await carrier.Bus.Publish(new ParcelWeighed(7), EventTestApplication.TestToken);

        await shop.WaitForCallLogAsync(1);
    }

    [Fact]
    public async Task Consumers_of_all_faults_and_of_interface_faults_receive_the_original_exception()
    {
        await using MassTransitTestService carrier = await MassTransitTestService.StartAsync(broker.Address, queue =>
        {
            queue.Handler<Fault>(context => NoteAsync($"any {context.Message.Exceptions[0].ExceptionType}"));
            queue.Handler<Fault<IParcelEvent>>(context =>
                NoteAsync($"parcel {context.Message.Message.ParcelId} {context.Message.Exceptions[0].Message}"));
        });
        await using EventTestApplication shop = await new EventTestApplication { Script = _ => throw new TimeoutException("Nobody answers.") }
            .StartAsync(services => AddBroker(services).AddNotificationHandler<ParcelLost, First<ParcelLost>>());

        await carrier.Bus.Publish(new ParcelLost(7), EventTestApplication.TestToken);
        await shop.UntilAsync("both consumers", () => Task.FromResult(_received.Count >= 2));

        Assert.Equal(["any System.TimeoutException", "parcel 7 Nobody answers."], _received.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_direct_exchange_delivers_by_its_keys_in_both_directions()
    {
        await using MassTransitTestService carrier = await MassTransitTestService.StartAsync(
            broker.Address,
            queue =>
            {
                queue.ConfigureConsumeTopology = false;
                queue.Bind("parcels", binding => (binding.ExchangeType, binding.RoutingKey) = ("direct", "de"));
                queue.Handler<ParcelRouted>(context => NoteAsync($"carrier {context.Message.ParcelId}"));
            },
            bus =>
            {
                bus.Message<ParcelRouted>(message => message.SetEntityName("parcels"));
                bus.Publish<ParcelRouted>(exchange => exchange.ExchangeType = "direct");
                bus.Send<ParcelRouted>(send => send.UseRoutingKeyFormatter(context => context.Message.Country));
            });
        await using EventTestApplication shop = await new EventTestApplication { Script = call => NoteAsync($"shop {((ParcelRouted)call.Message).ParcelId}") }
            .StartAsync(services => AddBroker(services)
                .Configure<RabbitMqOptions>(bus =>
                {
                    RabbitMqMessageOptions<ParcelRouted> routed = bus.ForMessage<ParcelRouted>();
                    routed.Exchange = "parcels";
                    routed.ExchangeType = "direct";
                    routed.BindingKeys = ["fr"];
                    routed.RoutingKey = parcel => parcel.Country;
                })
                .AddNotificationHandler<ParcelRouted, First<ParcelRouted>>());

        await carrier.Bus.Publish(new ParcelRouted(1, "fr"), EventTestApplication.TestToken);
        await shop.PublishAsync(new ParcelRouted(2, "de"));
        await shop.UntilAsync("both messages", () => Task.FromResult(_received.Count >= 2));

        Assert.Equal(["carrier 2", "shop 1"], _received.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_built_in_fault_types_receive_MassTransit_faults()
    {
        await using MassTransitTestService carrier = await MassTransitTestService.StartAsync(
            broker.Address, queue => queue.Handler<ParcelFound>(_ => throw new TimeoutException("Nobody answers.")));
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = call => NoteAsync(call.Message is MassTransitFault<ParcelFound> fault
                ? $"parcel {fault.Message.ParcelId} {fault.Exceptions[0].ExceptionType}"
                : $"any {((MassTransitFault)call.Message).Exceptions[0].Message}"),
        }.StartAsync(services => AddBroker(services).AddMessage<ParcelFound>()
            .AddNotificationHandler<MassTransitFault<ParcelFound>, First<MassTransitFault<ParcelFound>>>()
            .AddNotificationHandler<MassTransitFault, First<MassTransitFault>>());

        await shop.PublishAsync(new ParcelFound(7));
        await shop.UntilAsync("both handlers", () => Task.FromResult(_received.Count >= 2));

        Assert.Equal(["any Nobody answers.", "parcel 7 System.TimeoutException"], _received.Order(StringComparer.Ordinal));
    }

    private IServiceCollection AddBroker(IServiceCollection services) =>
        services.AddBroker(broker.Address, bus => (bus.UsesMassTransit, bus.RetryDelays) = (true, []));

    private Task NoteAsync(string text)
    {
        _received.Enqueue(text);
        return Task.CompletedTask;
    }
}
