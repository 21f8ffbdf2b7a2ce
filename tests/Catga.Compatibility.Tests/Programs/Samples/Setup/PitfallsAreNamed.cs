// The start or the log names each of these likely mistakes once.
// Uses: Works
using Catga.AspNetCore;
using Microsoft.AspNetCore.Authorization;

string database = await NewPostgresAsync();
WebApplicationBuilder builder = CreateBuilder("DOTNET_WATCH=1");
builder.Services.AddAuthorization().AddDbContext<Desk>(options => options.UseNpgsql(database)).AddCatga().WithDatabase<Desk>();
WebApplication app = builder.Build();
app.MapPost<Open>("/open");
await StartAsync<Desk>(app);
await InScopeAsync(app, (IJobScheduler jobs) => jobs.EnqueueAsync(new Open()).OkAsync());

await app.EndedAsync(await InScopeAsync(app, (IServiceProvider scope) =>
{
    scope.GetRequiredService<Desk>().Write("unsaved");
    return scope.GetRequiredService<IJobScheduler>().EnqueueAsync(new Close(null)).OkAsync();
}));

Assert.All(
    ["is enqueued outside", "has no ToString()", "has no key", "Hot reload"],
    text => Assert.Equal(1, Logged(text)));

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
