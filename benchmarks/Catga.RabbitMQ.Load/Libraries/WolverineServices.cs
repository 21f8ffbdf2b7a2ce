using Catga.RabbitMQ.Load.Libraries.Shop;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Persistence;
using Wolverine.Postgresql;
using Wolverine.RabbitMQ;

namespace Catga.RabbitMQ.Load.Libraries;

/// <summary>Wolverine with its durable outbox and inbox.</summary>
/// <remarks>
/// Its documentation advises against confirms beside the outbox, because they cost time. But without them, the outbox
/// deletes a message that the broker may never have stored. "wolverine-unconfirmed" measures that too.
/// </remarks>
internal sealed class WolverineServices(string database, Uri broker, bool hasConfirms) : IBrokerLibrary
{
    public string Queue => hasConfirms ? "wolverine-parcels" : "wolverine-unconfirmed-parcels";

    public IHost BuildSender() => Build(options => options
        .PublishMessage<WolverineOrderPlaced>().ToRabbitQueue(Queue).UseDurableOutbox());

    public IHost BuildReceiver() => Build(options => options
        .ListenToRabbitQueue(Queue).UseDurableInbox().MaximumParallelMessages(16));

    public async Task PlaceOrderAsync(IServiceProvider services, long number)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        var outbox = scope.ServiceProvider.GetRequiredService<IDbContextOutbox<WolverineContext>>();
        outbox.DbContext.AddOrder(number);
        await outbox.PublishAsync(new WolverineOrderPlaced(number, ShopContext.Text));
        await outbox.SaveChangesAndFlushMessagesAsync();
    }

    private IHost Build(Action<WolverineOptions> configure)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.UseWolverine(options =>
        {
            options.ApplicationAssembly = typeof(WolverineServices).Assembly;
            options.PersistMessagesWithPostgresql(database);

            // It maps the tables of Wolverine into the context, so that all inserts are in one batch.
            options.Services.AddDbContextWithWolverineIntegration<WolverineContext>(
                context => context.UseNpgsql(database));

            // The handler saves its changes with one call, and needs no other transaction.
            options.UseEntityFrameworkCoreTransactions(TransactionMiddlewareMode.Lightweight);
            options.Policies.AutoApplyTransactions();
            options.Durability.Mode = DurabilityMode.Solo;
            options.UseRabbitMq(broker).UseQuorumQueues().AutoProvision().ConfigureChannelCreation(channel =>
            {
                channel.PublisherConfirmationsEnabled = hasConfirms;
                channel.PublisherConfirmationTrackingEnabled = hasConfirms;
            });
            configure(options);
        });
        return builder.Build();
    }
}

/// <summary>The database of the application, which Wolverine extends.</summary>
public sealed class WolverineContext(DbContextOptions<WolverineContext> options) : ShopContext(options);

public sealed record WolverineOrderPlaced(long Number, string Text);

public static class WolverineOrderPlacedHandler
{
    public static void Handle(WolverineOrderPlaced message, WolverineContext context) =>
        context.AddParcel(message.Number);
}
