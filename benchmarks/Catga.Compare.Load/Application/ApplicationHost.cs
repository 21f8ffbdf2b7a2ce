using Catga.Cluster.DependencyInjection;
using Catga.Service;
using Microsoft.EntityFrameworkCore;

namespace Catga.Compare.Load.Application;

/// <summary>Starts the application with the one-call setup, so that both builds have the same defaults.</summary>
internal static class ApplicationHost
{
    public static async Task<WebApplication> StartAsync(Setup setup, string connection, Tally tally, string[] arguments)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(arguments);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddSingleton(tally).AddCatga();
        if (setup is Setup.Cluster or Setup.Store)
        {
            builder.Services.WithReplicatedStore().AddForwardToLeaderBehavior<PingLeader, Unit>();
        }
        else
        {
            builder.Services.AddDbContextPool<ShopContext>(options => options.UseNpgsql(connection))
                .WithDatabase<ShopContext>();
        }

        if (setup == Setup.Broker)
        {
            // Both builds use one broker, so each has its own queue and exchange.
            builder.Services.UseRabbitMq(bus =>
            {
                bus.Broker = new(builder.Configuration["broker"]!);
                bus.Queue = builder.Configuration["queue"]!;
                bus.NameOf = _ => $"{builder.Configuration["queue"]}-order-placed";
            });
        }

        WebApplication app = builder.Build();
        await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
        {
            if (scope.ServiceProvider.GetService<ShopContext>() is { } context)
                await context.Database.EnsureCreatedAsync();
        }

        await app.StartAsync();
        return app;
    }
}
