// afc9352 left the changes of nested commands to the commit, and 456fcfd saves them early. Each case shows both results:
// the default keeps the newer one and warns, and a setting chooses either one without a warning.
// Release: f72347e
// Uses: Cases
// Uses: Ledger
using Cases cases = new();
foreach (bool? saves in new bool?[] { null, true, false })
{
    bool isEarly = saves != false;
    await CheckAsync("An invoice for an unfinished order", defaults: 2, "unfinished entities", async request =>
    {
        Order order = new();
        order.Events.Add(new OrderPlaced(order));
        await request.SendAsync(async () =>
        {
            request.Ledger.Add(order);
            foreach (int amount in new[] { 10, 20, 30 })
                await request.SendAsync(async () => order.Total += amount);
        });
        Assert.Equal([isEarly ? "invoice 10" : "invoice 60"], await request.ReadNotesAsync());
    });

    // A preview clears the context to discard rows, and an import clears it to free memory. No rule can serve both.
    await CheckAsync("A cleared context", defaults: 2, "Clear()", async request =>
    {
        await request.SendAsync(async () =>
        {
            await request.SendAsync(async () => request.Write("stock"));
            request.Ledger.ChangeTracker.Clear();
        });
        Assert.Equal(isEarly ? ["stock"] : [], await request.ReadNotesAsync());
    });

    await CheckAsync("The count of the sender's save", defaults: 2, "returns 0", request => request.SendAsync(async () =>
    {
        Note note = new() { Text = "purchase" };
        await request.SendAsync(async () => request.Ledger.Add(note));
        Assert.Equal(isEarly, note.Id > 0);
        Assert.Equal(isEarly ? 0 : 1, await request.Ledger.SaveChangesAsync());
    }));

    foreach (int defaults in new[] { 1, 2 })
    {
        await CheckAsync("An import", defaults, "100 saves", async request =>
        {
            int writes = 0;
            request.Ledger.SavedChanges += (_, saved) => writes += int.Sign(saved.EntitiesSavedCount);
            await request.SendAsync(async () =>
            {
                for (int row = 0; row < 120; row++)
                    await request.SendAsync(async () => request.Write("row"));
            });
            Assert.Equal((isEarly ? 120 : 1, 120), (writes, await request.Ledger.Notes.CountAsync()));
        });
    }

    Task CheckAsync(string name, int defaults, string effect, Func<Request, Task> run) => cases.RunAsync($"{name} ({saves}, {defaults})", async () =>
    {
        WebApplication app = await Ledger.StartAsync(NewSqlite(), defaults, services => services.Configure<EntityFrameworkOptions>(options =>
        {
            options.SavesNestedCommands = saves;
            options.PublishDomainEvents<Order>(order => order.Events, order => order.Events.Clear());
        }));
        (int all, int own) = (Logged("Warning", "SavesNestedCommands"), Logged("Warning", "handler of Do", effect));
        await using (Request request = new(app))
            await run(request);
        int expected = saves is null ? 1 : 0;
        Assert.Equal((all + expected, own + expected), (Logged("Warning", "SavesNestedCommands"), Logged("Warning", "handler of Do", effect)));
        await app.StopAsync();
    });
}

class Order
{
    public int Id { get; set; }

    public int Total { get; set; }

    public List<INotification> Events { get; } = [];
}

record OrderPlaced(Order Order) : INotification;

class InvoiceHandler(Ledger ledger) : INotificationHandler<OrderPlaced>
{
    public async ValueTask HandleAsync(OrderPlaced placed, CancellationToken cancellationToken) =>
        ledger.Add(new Note { Text = $"invoice {placed.Order.Total}" });
}

partial class Ledger
{
    partial void AddEntities(ModelBuilder model) => model.Entity<Order>().Ignore(order => order.Events);
}
