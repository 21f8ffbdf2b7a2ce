// A context whose options are built by hand would lose its domain events, so the start stops.
// Uses: Ledger
DbContextOptions<Ledger> options = new DbContextOptionsBuilder<Ledger>().UseSqlite(NewSqlite()).Options;
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddScoped(_ => new Ledger(options)).AddCatga()
    .WithDatabase<Ledger>(database => database.PublishDomainEvents<Note>(note => [new Noted(note.Text)], _ => { }));

Exception? refusal = await Record.ExceptionAsync(() => StartAsync<Ledger>(builder.Build()));

Assert.Contains("domain events are lost. Register it with AddDbContext<Ledger>", refusal?.Message);
