using Catga;
using Catga.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Rollout;

if (args.Contains("--IsWorker=true", StringComparer.Ordinal))
{
    HostApplicationBuilder worker = Host.CreateApplicationBuilder([.. args, "--applicationName=Rollout.Worker"]);
    AddService(worker.Services, worker.Configuration);
    await worker.Build().RunAsync();
    return;
}

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
AddService(builder.Services, builder.Configuration);
await using WebApplication app = builder.Build();
await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
    await scope.ServiceProvider.GetRequiredService<SalesContext>().Database.EnsureCreatedAsync();

app.MapRoutes();
await app.RunAsync();

static void AddService(IServiceCollection services, ConfigurationManager settings)
{
    services.AddDbContext<SalesContext>(options => options.UseNpgsql(settings.GetConnectionString("Sales")));
    services.AddCatga().AddSingleton<SlowApi>();
    foreach (string handler in settings["Handlers"]!.Split(','))
    {
        _ = handler switch
        {
            nameof(Bill) => services.AddNotificationHandler<Sold, Bill>(),
            nameof(Invoice) => services.AddNotificationHandler<Sold, Invoice>(),
            nameof(Pack) => services.AddNotificationHandler<Sold, Pack>(),
            nameof(Wrap) => services.AddNotificationHandler<Sold, Wrap>(),
            nameof(Tally) => services.AddNotificationHandler<Sold, Tally>(),
            nameof(Mail) => services.AddNotificationHandler<Sold, Mail>(),
            nameof(Fax) => services.AddNotificationHandler<Sold, Fax>(),
            nameof(Score) => services.AddNotificationHandler<Sold, Score>(),
            nameof(Print) => services.AddNotificationHandler<Sold, Print>(),
            nameof(Render) => services.AddNotificationHandler<Sold, Render>(),
            nameof(Ask) => services.AddNotificationHandler<Sold, Ask>(),
            nameof(AskLater) => services.AddNotificationHandler<Sold, AskLater>(),
            _ => throw new InvalidOperationException($"There is no handler {handler}."),
        };
    }

    services.WithDatabase<SalesContext>();
    if (settings.GetConnectionString("RabbitMq") is not null)
        services.UseRabbitMq();
}
