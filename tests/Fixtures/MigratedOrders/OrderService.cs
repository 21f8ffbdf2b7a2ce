using Catga;
using Catga.EntityFrameworkCore;
using Catga.Messaging;
using MediatROrders;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MigratedOrders;

public static class OrderService
{
    /// <summary>Creates one replica of the service.</summary>
    public static IHost Create(string connection, IBroker broker)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(broker);
        builder.Services.AddCatga();
        builder.Services.AddDbContext<OrdersContext>(options => options.UseNpgsql(connection));
        builder.Services.AddCatgaEntityFramework<OrdersContext>();
        builder.Services.AddSingleton<IMessageBus, BrokerBus>();
        builder.Services.AddOutboxRelay();

        // The receivers know these property names.
        builder.Services.Configure<MessageSerializerOptions>(options => options.UsesDeclaredNames = true);

        // Sends the events that still wait in the old outbox.
        builder.Services.AddHostedService<EventSender<OrdersContext>>();
        return builder.Build();
    }
}
