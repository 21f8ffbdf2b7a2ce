// An application with SQLite has no Npgsql assembly. Savepoints undo its failed attempts and nested commands.
// Without: Npgsql
// Uses: Works
WebApplicationBuilder builder = CreateBuilder();
string database = NewSqlite();
builder.Services.AddDbContext<Desk>(options => options.UseSqlite(database)).AddCatga().WithDatabase<Desk>();
WebApplication app = await StartAsync<Desk>(builder.Build());

await app.Services.GetRequiredService<ISender>().SendAsync(new Book()).OkAsync();

Assert.Equal(["attempt 2"], await app.RowsAsync());

record Book : ICommand;

record Upgrade : ICommand;

[PipelineBehavior(typeof(TryTwice<,>))]
class BookHandler(Desk desk, ISender sender) : IRequestHandler<Book>
{
    private int _attempts;

    public async ValueTask<CatgaResult<Unit>> HandleAsync(Book book, CancellationToken cancellationToken)
    {
        desk.Write($"attempt {++_attempts}");
        await desk.SaveChangesAsync(cancellationToken);
        Assert.False((await sender.SendAsync(new Upgrade(), cancellationToken)).IsSuccess);
        return _attempts == 1 ? throw new IOException("The bank is offline.") : Unit.Value;
    }
}

class UpgradeHandler(Desk desk) : IRequestHandler<Upgrade>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        desk.Write("upgrade");
        await desk.SaveChangesAsync(cancellationToken);
        return CatgaError.Invalid("No seat is free.");
    }
}

class TryTwice<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        await Assert.ThrowsAsync<IOException>(async () => await next.InvokeAsync(request, cancellationToken));
        return await next.InvokeAsync(request, cancellationToken);
    }
}
