using Catga.Service.Tests.Events.Shop;
using MassTransit;
using Microsoft.Extensions.Hosting;

namespace Catga.Service.Tests.Events.Interop;

/// <summary>A service that uses MassTransit.</summary>
internal sealed class MassTransitTestService(IHost host) : IAsyncDisposable
{
    internal IBus Bus => host.Services.GetRequiredService<IBus>();

    internal static async Task<MassTransitTestService> StartAsync(
        Uri broker, Action<IRabbitMqReceiveEndpointConfigurator> consume, Action<IRabbitMqBusFactoryConfigurator>? more = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddLogging().Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true);
        builder.Services.AddMassTransit(transit =>
        {
            transit.DisableUsageTelemetry();
            transit.UsingRabbitMq((_, bus) =>
            {
                bus.Host(broker);
                more?.Invoke(bus);
                bus.ReceiveEndpoint($"carrier-{Guid.NewGuid():N}", consume);
            });
        });
        IHost host = builder.Build();
        await host.StartAsync(EventTestApplication.TestToken);
        return new(host);
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(CancellationToken.None);
        host.Dispose();
    }
}
