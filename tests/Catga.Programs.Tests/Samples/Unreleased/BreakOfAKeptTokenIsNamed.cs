// A caller only looks at an entity with a concurrency token. The log names the setting that lets its command succeed.
// Uses: Ledger
const string Setting = "Catga:Database:ReloadsConcurrencyTokens";

Assert.Equal(2, await AddTwiceAsync(reloads: true));
await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => AddTwiceAsync(reloads: false));
Assert.Equal(0, Logged(Setting));

// After the conflict, the same caller can send the command again.
Assert.Equal(2, await AddTwiceAsync(reloads: null, repeats: true));
Assert.Equal(1, Logged("Warning", "Account", "AddOne", Setting));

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
    partial void AddEntities(ModelBuilder model) => model.Entity<Account>().Property(each => each.Total).IsConcurrencyToken();
}

record AddOne(int Id) : ICommand<int>;

[OneAtATime(nameof(AddOne.Id))]
class AddOneHandler(Ledger ledger) : IRequestHandler<AddOne, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(AddOne add, CancellationToken cancellationToken) =>
        ++(await ledger.Accounts.SingleAsync(account => account.Id == add.Id)).Total;
}
