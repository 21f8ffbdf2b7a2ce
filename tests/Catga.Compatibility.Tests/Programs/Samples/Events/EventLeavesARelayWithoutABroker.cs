// A process that cannot publish gives the relay to one that can.
// Uses: Works
string database = await NewPostgresAsync();
WebApplication cutOff = await LaunchAsync(database, "Web", services => services.AddSingleton<IMessageBus>(new Broker(isReached: false)));
await cutOff.PlaceAsync(1);
await UntilAsync("the failure", () => Logged("No route") > 0);

await LaunchAsync(database, "Web", services => services.AddSingleton<IMessageBus>(new Broker(isReached: true)));

await cutOff.RelayedAsync();
Assert.Single(Seen);

class Broker(bool isReached) : IMessageBus
{
    public async ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken) =>
        Seen.Enqueue(isReached ? envelope.Name : throw new BusUnavailableException("No route leads to the broker."));
}
