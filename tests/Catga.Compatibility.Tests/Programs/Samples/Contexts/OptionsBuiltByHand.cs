// A context whose options are built by hand would lose its domain events, so the start stops.
// Release: afc9352
// Uses: Ledger
DbContextOptions<Ledger> options = new DbContextOptionsBuilder<Ledger>().UseSqlite(NewSqlite()).Options;
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddScoped(_ => new Ledger(options)).AddCatga()
    .UseDatabase<Ledger>(database => database.PublishDomainEvents<Note>(note => [new Noted(note.Text)], _ => { }));

Exception? refusal = await Record.ExceptionAsync(() => StartAsync<Ledger>(builder.Build()));

Assert.Contains("domain events are lost. Register it with AddDbContext<Ledger>", refusal?.Message);
