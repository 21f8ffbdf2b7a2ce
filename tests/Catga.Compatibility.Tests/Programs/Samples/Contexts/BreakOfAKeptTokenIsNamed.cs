// Release: 456fcfd
// A caller only looks at an entity with a concurrency token. The log names the setting that lets its command succeed.
// Uses: Ledger
const string Setting = "Catga:Database:ReloadsConcurrencyTokens";

Assert.Equal(2, await AddTwiceAsync(reloads: true));
await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => AddTwiceAsync(reloads: false));
Assert.Equal(0, Logged(Setting));

// After the conflict, the same caller can send the command again.
Assert.Equal(2, await AddTwiceAsync(reloads: null, repeats: true));
Assert.Equal(1, Logged("Warning", "Account", "AddOne", Setting));

// A JSON column is not reloaded, so its entity keeps the token in spite of the setting.
WebApplication shop = await Ledger.StartAsync(NewSqlite(), 2, services =>
    services.Configure<EntityFrameworkOptions>(options => options.ReloadsConcurrencyTokens = true));
await using Request ann = new(shop), bob = new(shop);
await ann.Ledger.Add(new Basket { Id = 1 }).Context.SaveChangesAsync();
Assert.True(await bob.SendAsync(new AddWish(1)));
await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => ann.SendAsync(new AddWish(1)));

static async Task<int> AddTwiceAsync(bool? reloads, bool repeats = false)
{
    WebApplication app = await Ledger.StartAsync(NewSqlite(), 2, services =>
        services.Configure<EntityFrameworkOptions>(options => options.ReloadsConcurrencyTokens = reloads));
    await using Request late = new(app), early = new(app);
    await late.Ledger.Accounts.LoadAsync();
    Assert.True(await early.SendAsync(new AddOne(1)));
    if (repeats)
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => late.SendAsync(new AddOne(1)));
    Assert.True(await late.SendAsync(new AddOne(1)));
    return await early.Ledger.Accounts.SumAsync(account => account.Total);
}

partial class Ledger
{
    partial void AddEntities(ModelBuilder model)
    {
        model.Entity<Account>().Property(each => each.Total).IsConcurrencyToken();
        model.Entity<Basket>().ComplexCollection(each => each.Wishes, wishes => wishes.ToJson()).Property(each => each.Version).IsConcurrencyToken();
    }
}

class Basket
{
    public int Id { get; set; }
    public int Version { get; set; }
    public List<Wish> Wishes { get; set; } = [];
}

class Wish { public int Count { get; set; } }

record AddWish(int Id) : ICommand<int>;

[OneAtATime(nameof(AddWish.Id))]
class AddWishHandler(Ledger ledger) : IRequestHandler<AddWish, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(AddWish add, CancellationToken cancellationToken)
    {
        Basket basket = (await ledger.Set<Basket>().FindAsync(add.Id))!;
        basket.Wishes.Add(new());
        return ++basket.Version;
    }
}

record AddOne(int Id) : ICommand<int>;

[OneAtATime(nameof(AddOne.Id))]
class AddOneHandler(Ledger ledger) : IRequestHandler<AddOne, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(AddOne add, CancellationToken cancellationToken) =>
        ++(await ledger.Accounts.SingleAsync(account => account.Id == add.Id)).Total;
}
