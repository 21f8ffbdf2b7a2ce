using System.Text.Json;
using Catga.Dashboard.Tests.Endpoints;
using Catga.Messaging;
using Catga.RabbitMQ;
using Catga.TestKit.Brokers;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;

namespace Catga.Dashboard.Tests.Browsing;

/// <summary>An application that gets messages from RabbitMQ. It cannot handle them while its door is locked.</summary>
public sealed class RabbitMQConsumerTestApplication : IAsyncLifetime
{
    internal const string Name = "warehouse";

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-warehouse-").FullName;
    private readonly RabbitMqServer _broker;
    private DashboardTestApplication? _application;

    public RabbitMQConsumerTestApplication() => _broker = new(_folder);

    internal Uri Page => new(_application!.Http.BaseAddress!, "/catga");

    internal Door Door { get; } = new();

    /// <summary>Skips the test if there is no broker.</summary>
    internal static void RequireBroker() => Assert.SkipUnless(
        RabbitMqServer.IsInstalled, "RabbitMQ is not installed. eng/install servers installs it on Debian.");

    public async ValueTask InitializeAsync()
    {
        if (!RabbitMqServer.IsInstalled)
            return;
        _broker.Start();
        await _broker.WaitAsync();
        _application = await DashboardTestApplication.StartAsync(
            "Development",
            configure: services => services
                .AddSingleton(Door)
                .AddSingleton<TimeProvider, FastTimerClock>()
                .AddRequestHandler<StorePart, Unit, StorePartHandler>()
                .AddRequestHandler<OrderPart, Unit, OrderPartHandler>()
                .AddRabbitMq(bus =>
                {
                    bus.Broker = _broker.AddressOf(RabbitMqServer.User);
                    bus.Queue = Name;
                    bus.RetryDelays = [];
                    bus.ForQueue(OrderPart.Queue).RetryDelays = [TimeSpan.FromHours(1)];
                }));

        // This waits for the connection, and so for the queue.
        await _application.Services.GetRequiredService<IFailedDeliveries>().CountAsync();
    }

    /// <summary>Sends a message, as another service does.</summary>
    internal async Task SendAsync(ICommand message)
    {
        (string queue, string name) = message is StorePart ? (Name, StorePart.Name) : (OrderPart.Queue, OrderPart.Name);
        CancellationToken testToken = TestContext.Current.CancellationToken;
        ConnectionFactory factory = new() { Uri = _broker.AddressOf(RabbitMqServer.User) };
        await using IConnection connection = await factory.CreateConnectionAsync(testToken);
        await using IChannel channel = await connection.CreateChannelAsync(
            new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true), testToken);
        await channel.BasicPublishAsync(
            exchange: "",
            routingKey: queue,
            mandatory: true,
            new BasicProperties { MessageId = $"{Guid.NewGuid()}", Type = name, AppId = "factory" },
            JsonSerializer.SerializeToUtf8Bytes(message, message.GetType()),
            testToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_application is not null)
            await _application.DisposeAsync();
        await _broker.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}

internal sealed class Door
{
    public volatile bool IsOpen;
}

[FromBus]
[MessageName(Name)]
internal sealed record StorePart(string Part) : ICommand
{
    public const string Name = "factory.part-made.v1";
}

internal sealed class StorePartHandler(Door door) : IRequestHandler<StorePart>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(StorePart request, CancellationToken cancellationToken) =>
        door.IsOpen ? new(Unit.Value) : throw new IOException($"The {request.Part} is outside. {CommandAndJobTestApplication.Markup}");
}

[FromBus(Queue = Queue)]
[MessageName(Name)]
internal sealed record OrderPart(string Part) : ICommand
{
    public const string Name = "factory.part-needed.v1";

    public const string Queue = "purchasing";
}

internal sealed class OrderPartHandler : IRequestHandler<OrderPart>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(OrderPart request, CancellationToken cancellationToken) =>
        new(CatgaError.Unavailable("The supplier does not answer."));
}
