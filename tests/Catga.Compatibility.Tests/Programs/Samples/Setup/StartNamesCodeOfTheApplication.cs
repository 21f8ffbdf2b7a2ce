// An exception handler comes after that of Catga.
// Uses: Ledger
using Microsoft.AspNetCore.Diagnostics;

string database = NewSqlite();
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddDbContext<Ledger>(options => options.UseSqlite(database)).AddCatga().WithDatabase<Ledger>();
builder.Services.AddExceptionHandler<Apology>();

await StartAsync<Ledger>(builder.Build());

Assert.Equal(1, Logged("Warning", "Apology", "before WithDatabase"));

class Apology : IExceptionHandler
{
    public ValueTask<bool> TryHandleAsync(HttpContext context, Exception exception, CancellationToken cancellationToken) => new(true);
}
