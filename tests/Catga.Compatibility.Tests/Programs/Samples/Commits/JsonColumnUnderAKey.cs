// Two callers load an entity, and then each sends a [OneAtATime] command that adds one to a value in its JSON column.
// Uses: Ledger
WebApplication app = await Ledger.StartAsync(await NewPostgresAsync());
await InScopeAsync(app, (Ledger ledger) => ledger.Add(new Cart { Id = 1 }).Context.SaveChangesAsync());
await using Request first = new(app);
await using Request second = new(app);
Cart current = await first.Ledger.Set<Cart>().SingleAsync();
Cart outdated = await second.Ledger.Set<Cart>().SingleAsync();

Assert.True(await first.SendAsync(new Add(1)));
Assert.True(await second.SendAsync(new Add(1)));

Cart stored = await first.Ledger.Set<Cart>().AsNoTracking().SingleAsync();
Assert.Equal((2, 2), (stored.Content.Count, stored.Content.Items.Count));
current.Owner = "ann";
Assert.Equal(1, await first.Ledger.SaveChangesAsync());
outdated.Owner = "bob";
Assert.StartsWith("CATGA4807", (await Assert.ThrowsAsync<InvalidOperationException>(() => second.Ledger.SaveChangesAsync())).Message);

partial class Ledger
{
    partial void AddEntities(ModelBuilder model) =>
        model.Entity<Cart>().OwnsOne(cart => cart.Content, content => content.ToJson().OwnsMany(each => each.Items));
}

class Cart
{
    public int Id { get; set; }

    public string Owner { get; set; } = "";

    public Content Content { get; set; } = new();
}

class Content
{
    public int Count { get; set; }

    public List<Item> Items { get; set; } = [];
}

class Item
{
    public string Name { get; set; } = "tea";
}

record Add(int CartId) : ICommand;

[OneAtATime(nameof(Add.CartId))]
class AddHandler(Ledger ledger) : IRequestHandler<Add>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Add command, CancellationToken cancellationToken)
    {
        Cart cart = await ledger.Set<Cart>().SingleAsync(each => each.Id == command.CartId, cancellationToken);
        cart.Content.Count++;
        cart.Content.Items.Add(new());
        return Unit.Value;
    }
}
