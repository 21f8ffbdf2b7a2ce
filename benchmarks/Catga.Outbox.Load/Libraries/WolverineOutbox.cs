using Catga.Outbox.Load.Loads;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Postgresql;

namespace Catga.Outbox.Load.Libraries;

/// <summary>Wolverine with transactional handlers and durable local queues, one for each of 16 key groups.</summary>
internal sealed class WolverineOutbox : IOutboxLibrary
{
    private const int Parallelism = 16;

    private readonly IHost _host;
    private readonly bool _hasKeys;

    internal WolverineOutbox(string connection, Deliveries deliveries, bool hasKeys)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddSingleton(new WolverineDeliveries(deliveries.Handle));
        builder.UseWolverine(options =>
        {
            options.ApplicationAssembly = typeof(WolverineOutbox).Assembly;
            options.PersistMessagesWithPostgresql(connection);

            // It maps the tables of Wolverine into the context, so that all inserts are in one batch.
            options.Services.AddDbContextWithWolverineIntegration<WolverineContext>(
                context => context.UseNpgsql(connection));
            options.UseEntityFrameworkCoreTransactions();
            options.Policies.AutoApplyTransactions();
            options.Policies.UseDurableLocalQueues();
            options.Durability.Mode = DurabilityMode.Solo;
            options.LocalQueueFor<WolverineOrderPlaced>().MaximumParallelMessages(Parallelism);
            options.MessagePartitioning
                .ByMessage<WolverineOrderWithKeyPlaced>(message => message.Key)
                .PublishToPartitionedLocalMessaging("orders", Parallelism, topology =>
                {
                    topology.Message<WolverineOrderWithKeyPlaced>();
                    topology.ConfigureQueues(queue => queue.UseDurableInbox());
                });
        });
        _host = builder.Build();
        _hasKeys = hasKeys;
    }

    public Task StartAsync() => _host.StartAsync();

    public async Task PlaceOrderAsync(long number)
    {
        await using AsyncServiceScope scope = _host.Services.CreateAsyncScope();
        var outbox = scope.ServiceProvider.GetRequiredService<IDbContextOutbox<WolverineContext>>();
        outbox.DbContext.AddOrder(number);
        if (_hasKeys)
            await outbox.PublishAsync(
                new WolverineOrderWithKeyPlaced(number, LoadContext.KeyOf(number), LoadContext.Text));
        else
            await outbox.PublishAsync(new WolverineOrderPlaced(number, LoadContext.Text));
        await outbox.SaveChangesAndFlushMessagesAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}

/// <summary>The database of the application, which Wolverine extends.</summary>
public sealed class WolverineContext(DbContextOptions<WolverineContext> options) : LoadContext(options);

/// <summary>What the handlers call. Wolverine compiles code that uses it, so it is public.</summary>
public sealed record WolverineDeliveries(Action<long> Handle);

public sealed record WolverineOrderPlaced(long Number, string Text);

public sealed record WolverineOrderWithKeyPlaced(long Number, string Key, string Text);

public static class WolverineOrderPlacedHandler
{
    public static void Handle(
        WolverineOrderPlaced message, WolverineContext context, WolverineDeliveries deliveries)
    {
        context.AddParcel(message.Number);
        deliveries.Handle(message.Number);
    }

    public static void Handle(
        WolverineOrderWithKeyPlaced message, WolverineContext context, WolverineDeliveries deliveries)
    {
        context.AddParcel(message.Number);
        deliveries.Handle(message.Number);
    }
}
