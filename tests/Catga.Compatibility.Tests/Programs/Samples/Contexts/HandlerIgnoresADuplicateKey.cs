// A handler inserts one row, and ignores it if PostgreSQL has that row already.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(await NewPostgresAsync());
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.SendAsync(new Register());
await app.SendAsync(new Register());

Assert.Single(await app.TotalsAsync());

record Register : ICommand;

[Transactional]
class RegisterHandler(Shop shop) : IRequestHandler<Register>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Register register, CancellationToken cancellationToken)
    {
        try
        {
            await shop.Database.ExecuteSqlRawAsync("""INSERT INTO "Orders" VALUES (1, 10)""", cancellationToken);
        }
        catch (Npgsql.PostgresException duplicate) when (duplicate.SqlState == "23505")
        {
        }

        return Unit.Value;
    }
}
