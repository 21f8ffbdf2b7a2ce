// Since Entity Framework Core 11, a key can be a member of a complex type. Its rows are reloaded before a key too.
// Uses: Ledger
foreach (string database in (string[])[NewSqlite(), await NewPostgresAsync()])
{
    WebApplication app = await Ledger.StartAsync(database);
    await using Request request = new(app), other = new(app);
    Crate[] crates = [new() { Code = new() { Text = "first" } }, new() { Code = new() { Text = "second" } }];
    request.Ledger.AddRange(crates);
    await request.Ledger.SaveChangesAsync();

    await other.Ledger.Set<Crate>().Where(crate => crate.Code.Text == "second").ExecuteDeleteAsync();
    foreach (int count in (int[])[5, 6])
    {
        await other.Ledger.Set<Crate>().ExecuteUpdateAsync(changes => changes.SetProperty(crate => crate.Count, count));
        Assert.True(await request.SendAsync(new Look(1)));

        Assert.Equal((count, EntityState.Detached), (crates[0].Count, request.Ledger.Entry(crates[1]).State));
    }

    await app.StopAsync();
}

partial class Ledger
{
    partial void AddEntities(ModelBuilder model) => model.Entity<Crate>(crate =>
    {
        crate.ComplexProperty(each => each.Code);
        if (typeof(DbContext).Assembly.GetName().Version!.Major >= 11)
            crate.HasKey(each => each.Code.Text);
        else
            crate.Property<int>("Id");
    });
}

class Code { public string Text { get; set; } = ""; }

class Crate
{
    public Code Code { get; set; } = new();
    public int Count { get; set; }
}

record Look(int Id) : ICommand;

[OneAtATime(nameof(Look.Id))]
class LookHandler : IRequestHandler<Look>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Look look, CancellationToken cancellationToken) => Unit.Value;
}
