using Catga.RabbitMQ.Tests.Broker;
using Catga.RabbitMQ.Tests.Interop.Contracts;
using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.RabbitMQ.Tests.Interop;

/// <summary>A service that uses MassTransit, as its documentation shows it.</summary>
internal sealed class Warehouse(IHost host) : IAsyncDisposable
{
    internal Journal Journal => host.Services.GetRequiredService<Journal>();

    internal IBus Bus => host.Services.GetRequiredService<IBus>();

    internal static async Task<Warehouse> StartAsync(TestBroker broker)
    {
        Uri address = broker.Address;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddLogging();
        builder.Services.AddSingleton<Journal>();
        builder.Services.AddMassTransit(transit =>
        {
            transit.DisableUsageTelemetry();
            transit.AddConsumer<OrderPlacedConsumer>();
            transit.AddConsumer<OrderEventConsumer>();
            transit.AddConsumer<ShippingFailedConsumer>();
            transit.UsingRabbitMq((context, bus) =>
            {
                bus.Host(address);
                bus.ReceiveEndpoint($"warehouse-{Guid.NewGuid():N}", endpoint =>
                {
                    endpoint.UseMessageRetry(retry => retry.Immediate(1));
                    endpoint.ConfigureConsumers(context);
                });
            });
        });
        builder.Services.Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true);
        IHost host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return new(host);
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(CancellationToken.None);
        host.Dispose();
    }
}

internal sealed class OrderPlacedConsumer(Journal journal) : IConsumer<OrderPlaced>
{
    internal const int SoldOut = 13;

    public Task Consume(ConsumeContext<OrderPlaced> context)
    {
        if (context.Message.OrderId == SoldOut)
            throw new InvalidOperationException("Sold out.");
        journal.Write($"placed {context.Message.OrderId}, {context.Message.Total}, {context.Message.Payment}");
        return Task.CompletedTask;
    }
}

internal sealed class OrderEventConsumer(Journal journal) : IConsumer<IOrderEvent>
{
    public Task Consume(ConsumeContext<IOrderEvent> context)
    {
        journal.Write($"event {context.Message.OrderId}");
        return Task.CompletedTask;
    }
}

internal sealed class ShippingFailedConsumer(Journal journal) : IConsumer<Fault<ItemShipped>>
{
    public Task Consume(ConsumeContext<Fault<ItemShipped>> context)
    {
        journal.Write($"failure {context.Message.Message.OrderId}: {context.Message.Exceptions[0].Message}");
        return Task.CompletedTask;
    }
}
