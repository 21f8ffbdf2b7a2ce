using Catga.RabbitMQ.Tests.Broker;
using Catga.RabbitMQ.Tests.Interop.Contracts;
using Catga.TestKit.Brokers;
using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.RabbitMQ.Tests.Interop;

/// <summary>A service that uses MassTransit, as its documentation shows it.</summary>
internal sealed class MassTransitConsumerService(IHost host) : IAsyncDisposable
{
    internal HandlerCallRecorder CallLog => host.Services.GetRequiredService<HandlerCallRecorder>();

    internal IBus Bus => host.Services.GetRequiredService<IBus>();

    internal static async Task<MassTransitConsumerService> StartAsync(RabbitMqFixture broker)
    {
        Uri address = broker.Address;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddLogging();
        builder.Services.AddSingleton<HandlerCallRecorder>();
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
                    endpoint.AutoDelete = true;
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

internal sealed class OrderPlacedConsumer(HandlerCallRecorder callLog) : IConsumer<OrderPlaced>
{
    public Task Consume(ConsumeContext<OrderPlaced> context)
    {
        int orderId = context.Message.OrderId;
        if (FailingOrderNumbers.AlwaysFails(orderId))
            throw new InvalidOperationException("Sold out.");
        if (FailingOrderNumbers.FailsOnce(orderId) && callLog.WriteOnce($"busy {orderId}"))
            throw new TimeoutException("The warehouse is busy.");
        callLog.Write($"placed {orderId}, {context.Message.Total}, {context.Message.Payment}");
        return Task.CompletedTask;
    }
}

internal sealed class OrderEventConsumer(HandlerCallRecorder callLog) : IConsumer<IOrderEvent>
{
    public Task Consume(ConsumeContext<IOrderEvent> context)
    {
        callLog.Write($"event {context.Message.OrderId}");
        return Task.CompletedTask;
    }
}

internal sealed class ShippingFailedConsumer(HandlerCallRecorder callLog) : IConsumer<Fault<ItemShipped>>
{
    public Task Consume(ConsumeContext<Fault<ItemShipped>> context)
    {
        callLog.Write($"failure {context.Message.Message.OrderId}: {context.Message.Exceptions[0].Message}");
        return Task.CompletedTask;
    }
}
