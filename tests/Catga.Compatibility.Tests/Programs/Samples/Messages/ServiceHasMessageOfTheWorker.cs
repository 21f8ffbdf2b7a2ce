// The receiver of the web project gets a message that only the worker knows, under the name that it has there.
// Uses: Bus
await using Bus bus = await Bus.OpenAsync();
WebApplication worker = await bus.StartAsync(
    "Worker", services => services.AddCatga().Configure<RabbitMqOptions>(options => options.NameOf = _ => "on-the-bus"));
await worker.StopAsync();
await bus.StartAsync("Web", services => services.AddCatga().AddSingleton<IMessageReceiver, Receiver>());

await bus.PublishAsync("on-the-bus", """{"order":7}""");

await UntilAsync("the message", () => !bus.Seen.IsEmpty);
Assert.Equal(["""Placed {"order":7}"""], bus.Seen);

[FromBus]
record Placed(int Order) : INotification;

class Mail : INotificationHandler<Placed>
{
    public ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => default;
}

class Receiver(ConcurrentQueue<string> seen) : IMessageReceiver
{
    public IReadOnlyCollection<IncomingMessage> Messages => [new("other", typeof(object))];

    public async ValueTask<CatgaResult<Unit>> ReceiveAsync(
        MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken)
    {
        seen.Enqueue($"{envelope.Name} {System.Text.Encoding.UTF8.GetString(envelope.Payload.Span)}");
        return Unit.Value;
    }
}
