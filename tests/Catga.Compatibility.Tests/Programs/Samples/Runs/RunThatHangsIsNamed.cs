// The log, the run and the health check name a handler that ignores its time limit.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite());
Guid id = await app.Jobs().EnqueueAsync(new Fetch()).OkAsync();
try
{
    await UntilAsync("the error", () => Logged("Error", "FetchHandler hangs") == 1);

    Assert.Contains("hangs", (await app.FindAsync(id)).Progress?.Text);
    Assert.Contains("FetchHandler hangs", await ClientOf(app).GetStringAsync("/health"));
}
finally
{
    Gate.SetResult();
}

await app.EndedAsync(id);
Assert.DoesNotContain("Degraded", await ClientOf(app).GetStringAsync("/health"));

record Fetch : ICommand;

[NotTransactional, Background(TimeLimitSeconds = 1)]
class FetchHandler : IRequestHandler<Fetch>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Fetch request, CancellationToken cancellationToken)
    {
        await Gate.Task;
        return Unit.Value;
    }
}
