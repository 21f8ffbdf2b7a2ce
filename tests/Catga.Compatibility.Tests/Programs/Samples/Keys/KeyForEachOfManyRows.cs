// An import loads 200 rows with text keys, and sends a command with a key for each.
// Uses: Ledger
// Uses: Queries
Queries queries = new();
WebApplication app = await Ledger.StartAsync(
    NewSqlite(), services => services.ConfigureDbContext<Ledger>(options => options.AddInterceptors(queries)));
await InScopeAsync(app, (Ledger ledger) =>
{
    ledger.AddRange(Enumerable.Range(0, 200).Select(number => new Article { Id = $"SKU-{number}" }));
    return ledger.SaveChangesAsync();
});
await using Request request = new(app);

foreach (Article article in await request.Ledger.Set<Article>().ToListAsync())
{
    int before = queries.Count(request.Ledger);
    Assert.True(await request.SendAsync(new Restock(article.Id)));
    Assert.InRange(queries.Count(request.Ledger) - before, 0, 1);
}

Assert.Equal(200, await request.Ledger.Set<Article>().SumAsync(article => article.Stock));

partial class Ledger
{
    partial void AddEntities(ModelBuilder model) => model.Entity<Article>();
}

class Article
{
    public required string Id { get; set; }
    public int Stock { get; set; }
}

record Restock(string Id) : ICommand<int>;

[OneAtATime(nameof(Restock.Id))]
class RestockHandler(Ledger ledger) : IRequestHandler<Restock, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(Restock restock, CancellationToken cancellationToken) =>
        ++(await ledger.Set<Article>().FindAsync(restock.Id))!.Stock;
}
