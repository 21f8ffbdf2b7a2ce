// A test without a host uses the in-memory provider of Entity Framework, and lets it ignore transactions.
// Release: 19c72f5
// Uses: Shop
using Microsoft.EntityFrameworkCore.Diagnostics;

string database = $"{Guid.NewGuid()}";
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddDbContext<Shop>(options =>
    options.UseInMemoryDatabase(database).ConfigureWarnings(warnings => warnings.Ignore(InMemoryEventId.TransactionIgnoredWarning)));
builder.Services.AddCatga().AddCatgaEntityFramework<Shop>().AddOutboxRelay();
await using WebApplication app = builder.Build();

await app.SendAsync(new Place());

Assert.Single(await app.TotalsAsync());

record Place : ICommand;

record Placed : INotification;

[Transactional, UsesOutbox]
class PlaceHandler(Shop shop, IOutbox outbox) : IRequestHandler<Place>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Place place, CancellationToken cancellationToken)
    {
        shop.Add(new Order());
        outbox.Enqueue(new Placed());
        return Unit.Value;
    }
}
