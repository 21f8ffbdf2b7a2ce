using Catga.EntityFrameworkCore;
using Catga.Outbox.Load.Loads;
using Catga.Service;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Outbox.Load.Libraries;

/// <summary>Catga with <c>WithDatabase</c>, and its default settings.</summary>
internal sealed class CatgaOutbox : IOutboxLibrary
{
    private readonly IHost _host;
    private readonly bool _hasKeys;
    private readonly bool _hasIds;

    internal CatgaOutbox(string connection, Deliveries deliveries, bool hasKeys, string name)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);

        builder.Services
            .AddSingleton(deliveries)
            .AddCatga()
            .AddDbContextPool<CatgaContext>(options => options.UseNpgsql(connection))
            .WithDatabase<CatgaContext>();
        _host = builder.Build();
        (_hasKeys, _hasIds) = (hasKeys, name.EndsWith("-id", StringComparison.Ordinal));
    }

    public async Task StartAsync()
    {
        await using (AsyncServiceScope scope = _host.Services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<CatgaContext>().CreateCatgaTablesAsync();
        await _host.StartAsync();
    }

    public async Task PlaceOrderAsync(long number)
    {
        await using AsyncServiceScope scope = _host.Services.CreateAsyncScope();
        PlaceOrder order = new(number, _hasKeys ? LoadContext.KeyOf(number) : null);
        IMediator mediator = scope.ServiceProvider.GetRequiredService<IMediator>();
        CatgaResult<Unit> placed = await (_hasIds
            ? mediator.SendAsync(new PlaceOrderOnce(Guid.CreateVersion7(), order))
            : mediator.SendAsync(order));
        if (!placed.IsSuccess)
            throw new InvalidOperationException(placed.Error.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}

/// <summary>The database of the application with the tables of Catga.</summary>
public sealed class CatgaContext(DbContextOptions<CatgaContext> options) : LoadContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        base.OnModelCreating(modelBuilder);
        modelBuilder.UseCatga();
    }
}

internal sealed record PlaceOrder(long Number, string? Key) : ICommand;

internal sealed record CatgaOrderPlaced(long Number, string Text) : INotification;

internal sealed class PlaceOrderHandler(CatgaContext context, IOutbox outbox) : IRequestHandler<PlaceOrder>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        context.AddOrder(request.Number);
        outbox.Enqueue(new CatgaOrderPlaced(request.Number, LoadContext.Text), request.Key);
        return new(CatgaResult.Success());
    }
}

internal sealed record PlaceOrderOnce(Guid MessageId, PlaceOrder Order) : ICommand, IIdentified;

internal sealed class PlaceOrderOnceHandler(PlaceOrderHandler orders) : IRequestHandler<PlaceOrderOnce>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PlaceOrderOnce request, CancellationToken cancellationToken) =>
        orders.HandleAsync(request.Order, cancellationToken);
}

internal sealed class CatgaOrderPlacedHandler(CatgaContext context, Deliveries deliveries)
    : INotificationHandler<CatgaOrderPlaced>
{
    public ValueTask HandleAsync(CatgaOrderPlaced notification, CancellationToken cancellationToken)
    {
        context.AddParcel(notification.Number);
        deliveries.Handle(notification.Number);
        return default;
    }
}
