// A caller has loaded an order, and another request adds a line before the caller's command gets the key.
// Uses: Ledger
WebApplication app = await Ledger.StartAsync(NewSqlite());
await using Request request = new(app), other = new(app);
Order stored = other.Ledger.Add(new Order { Id = 1, Lines = [new()], Payments = [new()] }).Entity;
await other.Ledger.SaveChangesAsync();
Order order = await request.Ledger.Set<Order>().Include(each => each.Payments).SingleAsync();
stored.Lines.Add(new());
stored.Payments.Add(new());
await other.Ledger.SaveChangesAsync();

Assert.Equal("2 lines, 1 payments", (await request.Get<ISender>().SendAsync(new Count(1, LoadsPayments: false))).Value);
Assert.True(request.Ledger.Entry(order).Collection(each => each.Payments).IsLoaded);
Assert.Equal("2 lines, 2 payments", (await request.Get<ISender>().SendAsync(new Count(1, LoadsPayments: true))).Value);

class Order
{
    public int Id { get; set; }

    public List<Line> Lines { get; set; } = [];

    public List<Payment> Payments { get; set; } = [];
}

class Line { public int Id { get; set; } }

class Payment { public int Id { get; set; } }

partial class Ledger
{
    partial void AddEntities(ModelBuilder model) => model.Entity<Order>().Navigation(order => order.Lines).AutoInclude();
}

record Count(int Id, bool LoadsPayments) : ICommand<string>;

[OneAtATime(nameof(Count.Id))]
class CountHandler(Ledger ledger) : IRequestHandler<Count, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(Count count, CancellationToken cancellationToken)
    {
        Order order = (await ledger.FindAsync<Order>([count.Id], cancellationToken))!;
        if (count.LoadsPayments)
            await ledger.Entry(order).Collection(each => each.Payments).LoadAsync(cancellationToken);
        return $"{order.Lines.Count} lines, {order.Payments.Count} payments";
    }
}
