// The second call with one id adds nothing.
// Uses: Works
WebApplication app = await LaunchAsync(await NewPostgresAsync());

await app.Services.GetRequiredService<ISender>().SendAsync(new Book(Guid.NewGuid())).OkAsync();

Assert.Single(await app.Jobs().FindRunsAsync(new()).OkAsync());

record Remind : ICommand;

class RemindHandler(Desk desk) : IRequestHandler<Remind>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        desk.Write("reminded");
        return Unit.Value;
    }
}

record Book(Guid Id) : ICommand;

class BookHandler(IJobScheduler jobs) : IRequestHandler<Book>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Book request, CancellationToken cancellationToken)
    {
        for (int call = 0; call < 2; call++)
            await jobs.SendAtAsync(new Remind(), DateTimeOffset.UtcNow.AddDays(1), request.Id).OkAsync();
        return Unit.Value;
    }
}
