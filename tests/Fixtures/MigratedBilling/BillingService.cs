using Catga;
using Catga.Service;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop.Billing;

namespace MigratedBilling;

public static class BillingService
{
    /// <summary>Adds everything but the broker. Tests of a handler need no more.</summary>
    public static HostApplicationBuilder AddBilling(this HostApplicationBuilder builder, string database)
    {
        builder.Services.AddDbContext<BillingContext>(options => options.UseSqlite(database));
        builder.Services.AddCatga().WithDatabase<BillingContext>();
        return builder;
    }

    public static IHost Create(string database, Uri broker, IBank bank)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder().AddBilling(database);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(bank);
        builder.Services.UseRabbitMq(bus =>
        {
            bus.Broker = broker;
            bus.UsesMassTransit = true;
            bus.Queue = "billing";
            bus.RetryDelays = [TimeSpan.Zero, TimeSpan.FromSeconds(1)];
        });
        return builder.Build();
    }
}
