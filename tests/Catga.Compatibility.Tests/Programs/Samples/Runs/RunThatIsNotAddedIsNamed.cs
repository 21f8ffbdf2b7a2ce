// A repeated id adds nothing. If the caller has probably meant new work, it learns of that.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite(), "Web", services => services.AddCatga().AddScoped<IContextHook, Tenant>());
(Guid delayed, Guid running, DateTimeOffset tomorrow) = (Guid.NewGuid(), Guid.NewGuid(), DateTimeOffset.UtcNow.AddDays(1));

await DelayAsync(tomorrow);
await DelayAsync(tomorrow.AddSeconds(5));
Assert.Equal(0, Logged("was not added"));
await DelayAsync(tomorrow.AddDays(1));
Assert.Equal(1, Logged("Warning", "another time"));
Guid later = await app.Jobs().SendAtAsync(new Place(0, 0, null), tomorrow, Guid.NewGuid()).OkAsync();
await app.Jobs().EnqueueAsync(new Place(0, 0, null), later).OkAsync();
Assert.Equal(2, Logged("Warning", "another time"));
Tenant.Name = "south";
await DelayAsync(tomorrow);
Assert.Equal(1, Logged("Warning", "another tenant"));

await app.Jobs().EnqueueAsync(new Sync(), running).OkAsync();
await UntilAsync("the handler", () => Seen.Count == 1);
Assert.Equal(1, Logged("Warning", "the run of the caller itself"));
await app.Jobs().StopRunAsync(running).OkAsync();
Assert.Contains("is being stopped", (await app.Jobs().EnqueueAsync(new Sync(), running)).Error?.Message);

Gate.SetResult();
await app.EndedAsync(running);
await app.Jobs().EnqueueAsync(new Sync(), running).OkAsync();
await UntilAsync("the second run", () => Seen.Count == 2);

Task DelayAsync(DateTimeOffset time) => InScopeAsync(app, (IJobScheduler jobs) => jobs.SendAtAsync(new Sync(), time, delayed).OkAsync());

class Tenant : IContextHook
{
    public static string Name { get; set; } = "north";

    public void Write(IDictionary<string, string> headers) => headers["tenant"] = Name;

    public void Restore(IReadOnlyDictionary<string, string> headers)
    {
    }
}

record Sync : ICommand;

[NotTransactional]
class SyncHandler(IJobScheduler jobs, CurrentRun run) : IRequestHandler<Sync>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Sync request, CancellationToken cancellationToken)
    {
        await jobs.EnqueueAsync(request, run.Id, cancellationToken).OkAsync();
        Seen.Enqueue("begun");
        await Gate.Task;
        return Unit.Value;
    }
}
