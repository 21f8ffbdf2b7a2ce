using System.Text;
using Catga.EntityFrameworkCore;
using Catga.Messaging;
using Catga.RabbitMQ;
using RabbitMQ.Client;

namespace Catga.Service.Tests.Events.Shop;

/// <summary>Sets up a service with the individual calls, and simulates a sender that does not use Catga.</summary>
internal static class ManualSetupExtensions
{
    internal static IServiceCollection AddDatabase(this IServiceCollection services, Action<DbContextOptionsBuilder> database) =>
        services.AddDbContext<ShopContext>(database).AddCatgaEntityFramework<ShopContext>().AddOutboxRelay();

    internal static IServiceCollection AddBroker(
        this IServiceCollection services, Uri broker, Action<RabbitMqOptions>? configure = null)
    {
        services.AddRabbitMq().AddHealthChecks().AddRabbitMqHealthCheck();
        services.AddOptions<RabbitMqOptions>().Configure<EventTestApplication>((bus, app) =>
        {
            (bus.Broker, bus.Exchange, bus.Queue, bus.RetryDelays) = (broker, app.Name, app.Name, [TimeSpan.FromSeconds(1)]);
            configure?.Invoke(bus);
        });
        return services;
    }

    internal static async Task UseChannelAsync(this Uri broker, Func<IChannel, Task> use)
    {
        await using IConnection connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync(EventTestApplication.TestToken);
        await using IChannel channel = await connection.CreateChannelAsync(
            new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true), EventTestApplication.TestToken);
        await use(channel);
    }

    internal static Task SendAsync(
        this Uri broker, string exchange, string routingKey, string content, Action<BasicProperties>? change = null)
    {
        BasicProperties properties = new() { MessageId = $"{Guid.NewGuid()}" };
        change?.Invoke(properties);
        return broker.UseChannelAsync(channel => channel.BasicPublishAsync(
            exchange, routingKey, mandatory: true, properties, Encoding.UTF8.GetBytes(content), EventTestApplication.TestToken).AsTask());
    }

    /// <summary>Counts the messages in a queue that have not been delivered to a consumer.</summary>
    internal static async Task<uint> CountAsync(this Uri broker, string queue)
    {
        uint count = 0;
        await broker.UseChannelAsync(async channel => count = await channel.MessageCountAsync(queue, EventTestApplication.TestToken));
        return count;
    }

    /// <summary>Dispatches a message to the receiver, as a bus does.</summary>
    internal static Task<CatgaResult<Unit>> ReceiveAsync(
        this EventTestApplication app, string name, string content, Guid? id = null, int failedAttempts = 0) =>
        app.Get<IMessageReceiver>().ReceiveAsync(
            new() { Id = id ?? Guid.NewGuid(), Name = name, Payload = Encoding.UTF8.GetBytes(content) },
            new() { Origin = "a test", FailedAttempts = failedAttempts },
            EventTestApplication.TestToken).AsTask();
}
