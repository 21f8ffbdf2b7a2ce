// The attribute opens one endpoint of a protected group, and ambiguous dates are refused.
// Release: 7d556ea
using Catga.AspNetCore;
using Catga.EntityFrameworkCore;
using Catga.Service;
using Microsoft.AspNetCore.Authorization;

WebApplicationBuilder builder = CreateBuilder();
string database = NewSqlite();
builder.Services.AddDbContext<Shop>(options => options.UseSqlite(database));
builder.Services.AddCatga().UseDatabase<Shop>();
builder.Services.AddAuthentication().AddBearerToken();
builder.Services.AddAuthorization();
WebApplication app = builder.Build();
app.MapGroup("/").RequireAuthorization().MapGet<Find>("/");
using HttpClient client = ClientOf(await StartAsync<Shop>(app));

Assert.Equal(200, (int)(await client.GetAsync("/?day=2026-02-03")).StatusCode);
Assert.Equal(400, (int)(await client.GetAsync("/?day=02/03/2026")).StatusCode);

[AllowAnonymous]
record Find(DateOnly Day) : IQuery<string>;

class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddCatgaModel();
}

class Handler : IRequestHandler<Find, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Find request, CancellationToken cancellationToken) =>
        new("done");
}
