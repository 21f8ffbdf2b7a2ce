using System.Collections.Concurrent;
using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop.Contracts;

namespace Catga.Migration.Tests.Billing;

/// <summary>The service that places and ships orders. It keeps using MassTransit.</summary>
internal sealed class MassTransitShopService(IHost host) : IAsyncDisposable
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    /// <summary>What the service has received.</summary>
    internal ConcurrentQueue<string> Received => host.Services.GetRequiredService<ConcurrentQueue<string>>();

    internal static async Task<MassTransitShopService> StartAsync(Uri broker)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton<ConcurrentQueue<string>>();
        builder.Services.AddMassTransit(bus =>
        {
            bus.DisableUsageTelemetry();
            bus.SetKebabCaseEndpointNameFormatter();
            bus.AddConsumer<OrderEventConsumer>();
            bus.AddConsumer<ShipOrderConsumer>();
            bus.AddConsumer<PaymentFailedConsumer>();
            bus.UsingRabbitMq((context, rabbit) =>
            {
                rabbit.Host(broker);
                rabbit.ConfigureEndpoints(context);
            });
        });
        builder.Services.Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true);
        IHost host = builder.Build();
        await host.StartAsync(TestToken);
        return new(host);
    }

    internal Task PlaceAsync(Guid order, decimal total) =>
        host.Services.GetRequiredService<IBus>().Publish(new OrderPlaced(order, total), TestToken);

    internal async Task PayAsync(Guid order)
    {
        ISendEndpoint billing =
            await host.Services.GetRequiredService<IBus>().GetSendEndpoint(new Uri("queue:pay-invoice"));

        // If the broker refuses the queue, MassTransit tries again for ever.
        await billing.Send(new PayInvoice(order, "4711"), TestToken).WaitAsync(TimeSpan.FromMinutes(1), TestToken);
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(CancellationToken.None);
        host.Dispose();
    }

    private sealed class OrderEventConsumer(ConcurrentQueue<string> received) : IConsumer<IOrderEvent>
    {
        public Task Consume(ConsumeContext<IOrderEvent> context)
        {
            if (context.SupportedMessageTypes.Contains(MessageUrn.ForTypeString<InvoiceCreated>()))
                received.Enqueue($"invoice {context.Message.OrderId}");
            return Task.CompletedTask;
        }
    }

    private sealed class ShipOrderConsumer(ConcurrentQueue<string> received) : IConsumer<ShipOrder>
    {
        public Task Consume(ConsumeContext<ShipOrder> context)
        {
            received.Enqueue($"ship {context.Message.OrderId}");
            return Task.CompletedTask;
        }
    }

    private sealed class PaymentFailedConsumer(ConcurrentQueue<string> received) : IConsumer<Fault<PayInvoice>>
    {
        public Task Consume(ConsumeContext<Fault<PayInvoice>> context)
        {
            received.Enqueue($"unpaid {context.Message.Message.OrderId}");
            return Task.CompletedTask;
        }
    }
}
