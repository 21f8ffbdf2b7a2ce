using Catga.EntityFrameworkCore;
using Catga.Messaging;
using Catga.Outbox;
using Catga.RabbitMQ.Load.Libraries.Shop;
using Catga.Service;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.RabbitMQ.Load.Libraries;

/// <summary>Catga as its guide for RabbitMQ shows it, with all options at their defaults.</summary>
internal sealed class CatgaServices(string database, Uri broker) : IBrokerLibrary
{
    public string Queue => "catga-parcels";

    // Both services are in this program. The first one must not receive its own messages.
    public IHost BuildSender() => Build("orders", services =>
        services.Replace(ServiceDescriptor.Singleton<IMessageReceiver, NoReceiver>()));

    public IHost BuildReceiver() => Build(Queue, _ => { });

    public async Task PlaceOrderAsync(IServiceProvider services, long number)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        CatgaResult<Unit> placed =
            await scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(new PlaceOrder(number));
        _ = placed.GetValueOrThrow();
    }

    private IHost Build(string name, Action<IServiceCollection> more)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings
        {
            ApplicationName = name,
        });
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services
            .AddCatga()
            .AddDbContextPool<CatgaContext>(options => options.UseNpgsql(database))
            .WithDatabase<CatgaContext>()
            .UseRabbitMq(bus =>
            {
                bus.Broker = broker;
                bus.NameOf = _ => "order-placed";
            });
        more(builder.Services);
        IHost host = builder.Build();
        using IServiceScope scope = host.Services.CreateScope();
        scope.ServiceProvider.GetRequiredService<CatgaContext>().CreateCatgaTablesAsync().GetAwaiter().GetResult();
        return host;
    }

    private sealed class NoReceiver : IMessageReceiver
    {
        public IReadOnlyCollection<IncomingMessage> Messages => [];

        public ValueTask<CatgaResult<Unit>> ReceiveAsync(
            MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }
}

/// <summary>The database of the application with the tables of Catga.</summary>
public sealed class CatgaContext(DbContextOptions<CatgaContext> options) : ShopContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        base.OnModelCreating(modelBuilder);
        modelBuilder.UseCatga();
    }
}

internal sealed record PlaceOrder(long Number) : ICommand;

internal sealed record CatgaOrderPlaced(long Number, string Text) : INotification;

internal sealed class PlaceOrderHandler(CatgaContext context, IOutbox outbox) : IRequestHandler<PlaceOrder>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        context.AddOrder(request.Number);
        outbox.Enqueue(new CatgaOrderPlaced(request.Number, ShopContext.Text));
        return new(CatgaResult.Success());
    }
}

/// <summary>The same message, as the other service declares it.</summary>
[FromBus]
internal sealed record OrderReceived(long Number, string Text) : INotification;

internal sealed class SendParcelHandler(CatgaContext context) : INotificationHandler<OrderReceived>
{
    public ValueTask HandleAsync(OrderReceived notification, CancellationToken cancellationToken)
    {
        context.AddParcel(notification.Number);
        return default;
    }
}
