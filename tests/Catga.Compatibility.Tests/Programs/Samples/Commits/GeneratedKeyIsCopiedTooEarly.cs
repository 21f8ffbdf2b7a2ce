// A handler that copies a key before the save is refused, whatever the names are. A real zero is no mistake.
// Uses: Cases
// Uses: Ledger
using Cases cases = new();
WebApplication app = await Ledger.StartAsync(NewSqlite());
Task CheckAsync<T>(IRequest<T> command, bool isRefused) => cases.RunAsync($"{command}", async () =>
{
    await using Request request = new(app);
    int before = await request.Ledger.Set<Order>().CountAsync();

    Exception? failure = await Record.ExceptionAsync(async () => Assert.True(await request.SendAsync(command)));

    Assert.Equal(isRefused ? "CATGA7428" : null, failure?.Message[..9]);
    Assert.Equal(before + (isRefused ? 0 : 1), await request.Ledger.Set<Order>().CountAsync());
});

foreach (bool saves in (bool[])[false, true])
{
    await CheckAsync(new Buy(saves), isRefused: !saves);
    await CheckAsync(new BuyAndDescribe(saves), isRefused: !saves);
    await CheckAsync(new BuyAndMap(saves), isRefused: !saves);
    await CheckAsync(new BuyAndAnnounce(saves), isRefused: !saves);
}

await CheckAsync(new BuyAtOnce(), isRefused: true);
await CheckAsync(new Submit(NeedsReview: true), isRefused: false);
await CheckAsync(new Upload(), isRefused: true);
await CheckAsync(new Renew(), isRefused: false);
await CheckAsync(new PlaceOrder(), isRefused: false);
await CheckAsync(new PlaceRootOrder(), isRefused: false);
await CheckAsync(new PlaceAnonymousOrder(), isRefused: false);

abstract class Entity
{
    public int Id { get; set; }
}

class Order : Entity;

class Product : Entity;

partial class Ledger
{
    partial void AddEntities(ModelBuilder model) => model.Entity<Order>();
}

record Buy(bool Saves) : ICommand<int>;

record BuyAtOnce : ICommand<int>;

record BuyAndDescribe(bool Saves) : ICommand<Receipt>;

record BuyAndMap(bool Saves) : ICommand<Summary>;

record BuyAndAnnounce(bool Saves) : ICommand;

record Submit(bool NeedsReview) : ICommand<Summary>;

record Upload : ICommand<int>;

record Renew : ICommand<Summary>;

record PlaceOrder : ICommand<int>;

record PlaceRootOrder(Order? Parent = null) : ICommand<Receipt>;

record PlaceAnonymousOrder : ICommand<int>;

record Receipt(string Text, int Id, string Status);

record Bought(int Id) : INotification;

class Summary
{
    public int Id { get; init; }
}

static class Mapping
{
    public static Summary ToSummary(this Order order) => new() { Id = order.Id };
}

class Desk(Ledger ledger) : IRequestHandler<Submit, Summary>, IRequestHandler<Renew, Summary>, IRequestHandler<Upload, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(Upload command, CancellationToken cancellationToken)
    {
        Order order = ledger.Add(new Order()).Entity;
        await new System.Xml.Linq.XElement("order").SaveAsync(Stream.Null, default, cancellationToken);
        return order.Id;
    }

    public async ValueTask<CatgaResult<Summary>> HandleAsync(Submit command, CancellationToken cancellationToken)
    {
        Order order = ledger.Add(new Order()).Entity;
        if (command.NeedsReview)
            return new Summary();

        await ledger.SaveChangesAsync(cancellationToken);
        return new Summary { Id = order.Id };
    }

    public async ValueTask<CatgaResult<Summary>> HandleAsync(Renew command, CancellationToken cancellationToken)
    {
        Order previous = await ledger.Set<Order>().FindAsync([-1], cancellationToken) ?? new();
        ledger.Add(new Order());
        return new Summary { Id = previous.Id };
    }
}

class Shop(Ledger ledger, IOutbox outbox) :
    IRequestHandler<Buy, int>, IRequestHandler<BuyAtOnce, int>, IRequestHandler<BuyAndDescribe, Receipt>,
    IRequestHandler<BuyAndMap, Summary>, IRequestHandler<BuyAndAnnounce>, IRequestHandler<PlaceOrder, int>,
    IRequestHandler<PlaceRootOrder, Receipt>, IRequestHandler<PlaceAnonymousOrder, int>, INotificationHandler<Bought>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(Buy command, CancellationToken cancellationToken)
    {
        if (!await ledger.Accounts.AnyAsync(cancellationToken))
            return CatgaError.Conflict("The shop is closed.");

        Order order = await AddAsync(command.Saves);
        return order.Id;
    }

    public ValueTask<CatgaResult<int>> HandleAsync(BuyAtOnce command, CancellationToken cancellationToken) =>
        new(ledger.Add(new Order()).Entity.Id);

    public async ValueTask<CatgaResult<Receipt>> HandleAsync(BuyAndDescribe command, CancellationToken cancellationToken)
    {
        int id = (await AddAsync(command.Saves)).Id;
        await Task.Yield();
        return new Receipt("bought", id, command.Saves ? "saved" : "new");
    }

    public async ValueTask<CatgaResult<Summary>> HandleAsync(BuyAndMap command, CancellationToken cancellationToken) =>
        (await AddAsync(command.Saves)).ToSummary();

    public async ValueTask<CatgaResult<Unit>> HandleAsync(BuyAndAnnounce command, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Bought((await AddAsync(command.Saves)).Id));
        return Unit.Value;
    }

    // The response is the remaining stock.
    public async ValueTask<CatgaResult<int>> HandleAsync(PlaceOrder command, CancellationToken cancellationToken)
    {
        await AddAsync(saves: false);
        return StockOf(new Product { Id = 7 }.Id);
    }

    public async ValueTask<CatgaResult<Receipt>> HandleAsync(PlaceRootOrder command, CancellationToken cancellationToken)
    {
        await AddAsync(saves: false);
        return new Receipt("parent", command.Parent is not null ? command.Parent.Id : 0, "new");
    }

    public async ValueTask<CatgaResult<int>> HandleAsync(PlaceAnonymousOrder command, CancellationToken cancellationToken)
    {
        Order? previous = await ledger.Set<Order>().FindAsync([-1], cancellationToken);
        await AddAsync(saves: false);
        if (previous is null)
            return 0;
        return previous.Id;
    }

    public ValueTask HandleAsync(Bought bought, CancellationToken cancellationToken) => default;

    private static int StockOf(int product) => product - 7;

    private async Task<Order> AddAsync(bool saves)
    {
        Order order = ledger.Add(new Order()).Entity;
        if (saves)
            await ledger.SaveChangesAsync();
        return order;
    }
}
