using Catga.RabbitMQ.Load.Libraries.Shop;
using MassTransit;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.RabbitMQ.Load.Libraries;

/// <summary>MassTransit 8.5 without its outbox, which is in a package that not every package feed has.</summary>
/// <remarks>
/// This is less work than with the outbox, and a weaker guarantee: if the process ends between the commit and the
/// publication, the message is lost. The receiver saves the id of each message itself.
/// </remarks>
internal sealed class MassTransitServices(string database, Uri broker) : IBrokerLibrary
{
    public string Queue => "masstransit-parcels";

    public IHost BuildSender() => Build(_ => { }, (_, _) => { });

    public IHost BuildReceiver() => Build(
        transit => transit.AddConsumer<ParcelConsumer>(),
        (context, bus) => bus.ReceiveEndpoint(Queue, endpoint =>
        {
            endpoint.SetQuorumQueue();
            endpoint.PrefetchCount = 32;
            endpoint.ConcurrentMessageLimit = 16;
            endpoint.ConfigureConsumers(context);
        }));

    public async Task PlaceOrderAsync(IServiceProvider services, long number)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        var context = scope.ServiceProvider.GetRequiredService<MassTransitContext>();
        context.AddOrder(number);
        await context.SaveChangesAsync();
        await scope.ServiceProvider.GetRequiredService<IPublishEndpoint>()
            .Publish(new MassTransitOrderPlaced(number, ShopContext.Text));
    }

    private IHost Build(
        Action<IBusRegistrationConfigurator> register,
        Action<IBusRegistrationContext, IRabbitMqBusFactoryConfigurator> receive)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services
            .AddDbContextPool<MassTransitContext>(options => options.UseNpgsql(database))
            .Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true)
            .AddMassTransit(transit =>
            {
                transit.DisableUsageTelemetry();
                register(transit);
                transit.UsingRabbitMq((context, bus) =>
                {
                    bus.Host(broker);
                    receive(context, bus);
                });
            });
        return builder.Build();
    }
}

/// <summary>The database of the application.</summary>
public sealed class MassTransitContext(DbContextOptions<MassTransitContext> options) : ShopContext(options);

public sealed record MassTransitOrderPlaced(long Number, string Text);

internal sealed class ParcelConsumer(MassTransitContext shop) : IConsumer<MassTransitOrderPlaced>
{
    public Task Consume(ConsumeContext<MassTransitOrderPlaced> context) =>
        shop.SaveParcelOnceAsync($"{context.MessageId}", context.Message.Number);
}
