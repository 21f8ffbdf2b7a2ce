using Catga.Outbox.Load.Loads;
using DotNetCore.CAP;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Catga.Outbox.Load.Libraries;

/// <summary>CAP, which keeps an order only if it sends one message after the other.</summary>
internal sealed class CapOutbox : IOutboxLibrary
{
    private readonly IHost _host;

    internal CapOutbox(string connection, Deliveries deliveries, bool hasKeys)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services
            .AddSingleton(deliveries)
            .AddScoped<CapSubscriber>()
            .AddDbContextPool<CapContext>(options => options.UseNpgsql(connection))
            .AddCap(options =>
            {
                options.UsePostgreSql(postgres => postgres.DataSource = NpgsqlDataSource.Create(connection));
                options.RegisterExtension(new CapDirectTransport());
                options.EnablePublishParallelSend = !hasKeys;
            });
        _host = builder.Build();
    }

    public async Task StartAsync()
    {
        await _host.StartAsync();

        // CAP starts in the background.
        await Task.Delay(2_000);
    }

    public async Task PlaceOrderAsync(long number)
    {
        await using AsyncServiceScope scope = _host.Services.CreateAsyncScope();
        var context = scope.ServiceProvider.GetRequiredService<CapContext>();
        var publisher = scope.ServiceProvider.GetRequiredService<ICapPublisher>();

        // The method BeginTransactionAsync of CAP does the same, but blocks a thread while it waits for the database.
        using ICapTransaction transaction =
            ActivatorUtilities.CreateInstance<PostgreSqlCapTransaction>(publisher.ServiceProvider);
        transaction.DbTransaction = await context.Database.BeginTransactionAsync();
        transaction.AutoCommit = false;
        publisher.Transaction = transaction;
        context.AddOrder(number);
        await publisher.PublishAsync(CapSubscriber.Topic, new CapOrderPlaced(number, LoadContext.Text));
        await context.SaveChangesAsync();
        await transaction.CommitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}

/// <summary>The database of the application.</summary>
public sealed class CapContext(DbContextOptions<CapContext> options) : LoadContext(options);

internal sealed record CapOrderPlaced(long Number, string Text);

internal sealed class CapSubscriber(CapContext context, Deliveries deliveries) : ICapSubscribe
{
    internal const string Topic = "order.placed";

    [CapSubscribe(Topic)]
    public Task HandleAsync(CapOrderPlaced message)
    {
        context.AddParcel(message.Number);
        deliveries.Handle(message.Number);
        return context.SaveChangesAsync();
    }
}
