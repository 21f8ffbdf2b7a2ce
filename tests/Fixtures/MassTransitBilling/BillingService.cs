using MassTransit;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop.Billing;

namespace MassTransitBilling;

public static class BillingService
{
    public static IHost Create(string database, Uri broker, IBank bank)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(bank);
        builder.Services.AddDbContext<BillingContext>(options => options.UseSqlite(database));
        builder.Services.Configure<UsageTelemetryOptions>(telemetry => telemetry.Enabled = false);
        builder.Services.AddMassTransit(bus =>
        {
            bus.SetKebabCaseEndpointNameFormatter();
            bus.AddConsumer<OrderPlacedConsumer>();
            bus.AddConsumer<ConfirmOrderConsumer>();
            bus.AddConsumer<BookRevenueConsumer>();
            bus.AddConsumer<PayInvoiceConsumer>();
            bus.UsingRabbitMq((context, rabbit) =>
            {
                rabbit.Host(broker);
                rabbit.UseMessageRetry(retry => retry.Intervals(0, 1_000));
                rabbit.UseInMemoryOutbox(context);
                rabbit.ConfigureEndpoints(context);
            });
        });
        return builder.Build();
    }
}
