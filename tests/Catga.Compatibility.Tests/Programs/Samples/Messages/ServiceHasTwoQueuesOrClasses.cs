// An application keeps a queue that it has, and the log says what to do. A second service on the tables is named.
// Uses: Bus
await using Bus bus = await Bus.OpenAsync();
await (await bus.StartAsync("Worker", Add<Billing>, $"Catga:RabbitMq:Queue={bus.Name}Worker")).StopAsync();
await bus.PublishAsync("placed", "{}");

await bus.StartAsync("Web", Add<Billing>);
await bus.StartAsync("Worker", Add<Billing>);
await bus.StartAsync("Shipping", Add<Shipping>);

await UntilAsync("the waiting message", () => bus.Seen.Contains("billed"));
Assert.Equal(1, Logged("Warning", $"another queue, '{bus.Name}Web'", "Catga:RabbitMq:Queue"));
Assert.Equal(1, Logged("Warning", "handles placed with another class, Billing", "two services"));

static void Add<THandler>(IServiceCollection services)
    where THandler : class, IRequestHandler<Place, Unit> => services.AddRequestHandler<Place, Unit, THandler>();

[FromBus, MessageName("placed")]
record Place : ICommand;

class Billing(ConcurrentQueue<string> seen) : IRequestHandler<Place>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Place place, CancellationToken cancellationToken)
    {
        seen.Enqueue("billed");
        return Unit.Value;
    }
}

class Shipping(ConcurrentQueue<string> seen) : Billing(seen);
