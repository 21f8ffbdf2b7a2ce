// The setting decides which ID counts. Without it, a message with two different IDs becomes a dead letter.
using System.Text;
using Catga.RabbitMQ;
using RabbitMQ.Client;

Uri broker = await BrokerAsync();
int connections = 0;
foreach ((bool? prefersContent, bool hasTwoIds) in ((bool?, bool)[])[(false, true), (true, true), (null, false), (null, true)])
{
    string queue = $"q{Guid.NewGuid():N}";
    Guid id = Guid.NewGuid();
    WebApplicationBuilder builder = CreateBuilder(prefersContent is null ? [] : [$"Catga:RabbitMq:PrefersIdInContent={prefersContent}"]);
    ConcurrentQueue<string> seen = new();
    builder.Services.AddCatga().AddSingleton(seen).AddRabbitMq(bus =>
    {
        (bus.Broker, bus.Queue) = (broker, queue);
        bus.MessageId = content => content.GetProperty("id").GetGuid();
    });
    WebApplication app = await StartAsync(builder.Build());

    connections++;
    await UntilAsync("the connection", () => Logged("Connected to RabbitMQ") == connections);
    await using IConnection sender = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();
    await using IChannel channel = await sender.CreateChannelAsync();
    BasicProperties properties = new() { Type = "counted", MessageId = $"{(hasTwoIds ? Guid.NewGuid() : id)}" };
    string content = $$"""{"inStock":7,"id":"{{id}}"}""";
    await channel.BasicPublishAsync("", queue, mandatory: false, properties, Encoding.UTF8.GetBytes(content));

    IFailedDeliveries failed = app.Services.GetRequiredService<IFailedDeliveries>();
    await UntilAsync("the message", async () => !seen.IsEmpty || await failed.CountAsync() > 0);

    if (prefersContent is null && hasTwoIds)
        Assert.Contains("PrefersIdInContent", Assert.Single(await failed.GetFailedAsync(9)).LastError);
    else
        Assert.Equal([prefersContent is true ? $"{id}" : properties.MessageId], seen);
}

[FromBus, MessageName("counted")]
record Counted(int InStock) : INotification;

class Handler(ConcurrentQueue<string> seen, ReceivedMessage received) : INotificationHandler<Counted>
{
    public ValueTask HandleAsync(Counted message, CancellationToken cancellationToken)
    {
        seen.Enqueue($"{received.Id}");
        return default;
    }
}
