using System.Text.Json;
using Catga.RabbitMQ.Load.Libraries.Shop;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Load.Libraries.Loop;

/// <summary>
/// What a team would write without a library: the same transactions with Entity Framework Core, and loops around
/// RabbitMQ.Client.
/// </summary>
/// <remarks>It gives the same guarantees, but has no retries, no health, and runs only once.</remarks>
internal sealed class HandWrittenLoop(string database, Uri broker) : IBrokerLibrary
{
    public string Queue => "loop-parcels";

    public IHost BuildSender() => Build(services => services
        .AddSingleton<PublishingLoop>()
        .AddHostedService(provider => provider.GetRequiredService<PublishingLoop>()));

    public IHost BuildReceiver() => Build(services => services.AddHostedService<ReceivingLoop>());

    public async Task PlaceOrderAsync(IServiceProvider services, long number)
    {
        await using (AsyncServiceScope scope = services.CreateAsyncScope())
        {
            var context = scope.ServiceProvider.GetRequiredService<LoopContext>();
            context.AddOrder(number);
            context.Add(new WaitingMessage
            {
                MessageId = Guid.CreateVersion7(),
                Payload = JsonSerializer.SerializeToUtf8Bytes(new LoopOrderPlaced(number, ShopContext.Text)),
            });
            await context.SaveChangesAsync();
        }

        services.GetRequiredService<PublishingLoop>().Wake();
    }

    /// <summary>Opens a connection to the broker, with a queue for the orders.</summary>
    internal static async Task<IConnection> ConnectAsync(Uri broker, string queue)
    {
        IConnection connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync();
        await channel.QueueDeclareAsync(
            queue, durable: true, exclusive: false, autoDelete: false,
            new Dictionary<string, object?> { [Headers.XQueueType] = "quorum" });
        return connection;
    }

    private IHost Build(Action<IServiceCollection> more)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services
            .AddSingleton(new LoopAddresses(database, broker, Queue))
            .AddDbContextPool<LoopContext>(options => options.UseNpgsql(database));
        more(builder.Services);
        return builder.Build();
    }
}

internal sealed record LoopAddresses(string Database, Uri Broker, string Queue);

internal sealed record LoopOrderPlaced(long Number, string Text);

/// <summary>The database of the application, with a table of messages that wait for their publication.</summary>
public sealed class LoopContext(DbContextOptions<LoopContext> options) : ShopContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        base.OnModelCreating(modelBuilder);
        modelBuilder.Entity<WaitingMessage>(message =>
        {
            message.ToTable("waiting");
            message.Property(row => row.Id).HasColumnName("id");
            message.Property(row => row.MessageId).HasColumnName("message_id");
            message.Property(row => row.Payload).HasColumnName("payload");
        });
    }
}

/// <summary>A message that waits for its publication.</summary>
public sealed class WaitingMessage
{
    public long Id { get; init; }

    public Guid MessageId { get; init; }

    public required byte[] Payload { get; init; }
}
