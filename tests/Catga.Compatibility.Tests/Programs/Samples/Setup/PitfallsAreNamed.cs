// The start or the log names each of these likely mistakes once.
// Uses: Works
using Catga.AspNetCore;
using Microsoft.AspNetCore.Authorization;

string database = await NewPostgresAsync();
WebApplicationBuilder builder = CreateBuilder("DOTNET_WATCH=1");
builder.Services.AddAuthorization().AddDbContext<HiLoDesk>(options => options.UseNpgsql(database)).AddCatga().WithDatabase<HiLoDesk>();
WebApplication app = builder.Build();
app.MapPost<Open>("/open");
await StartAsync<HiLoDesk>(app);
await InScopeAsync(app, (IJobScheduler jobs) => jobs.EnqueueAsync(new Open()).OkAsync());

await app.EndedAsync(await InScopeAsync(app, (IServiceProvider scope) =>
{
    scope.GetRequiredService<HiLoDesk>().Write("unsaved");
    return scope.GetRequiredService<IJobScheduler>().EnqueueAsync(new Close(null)).OkAsync();
}));

Assert.All(
    ["mapped endpoint: Close.", "is enqueued outside", "UseHiLo()", "has no ToString()", "has no key", "Hot reload"],
    text => Assert.Equal(1, Logged(text)));

class HiLoDesk(DbContextOptions options) : Desk(options)
{
    protected override void OnModelCreating(ModelBuilder model) => base.OnModelCreating(model.UseHiLo());
}

class AccountId
{
    public int Value { get; set; }
}

[Authorize]
record Open : ICommand;

[Authorize]
record Close(AccountId? Account) : ICommand;

class OpenHandler : IRequestHandler<Open>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Open request, CancellationToken cancellationToken) => Unit.Value;
}

[OneAtATime(nameof(Close.Account))]
class CloseHandler : IRequestHandler<Close>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Close request, CancellationToken cancellationToken) => Unit.Value;
}
