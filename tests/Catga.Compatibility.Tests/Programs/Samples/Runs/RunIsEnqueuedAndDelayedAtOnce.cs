// An enqueue and a delay with one id write to both tables for runs, and must not deadlock on PostgreSQL.
// Release: afc9352
// Uses: Works
WebApplication app = await LaunchAsync(await NewPostgresAsync(), "Catga:Jobs:QueueLimits:default=0");
await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
var database = scope.ServiceProvider.GetRequiredService<Desk>().Database;

// Each caller stops after its first row.
await database.ExecuteSqlRawAsync("""
    CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END';
    CREATE TRIGGER pause AFTER INSERT ON "CatgaWork" EXECUTE FUNCTION pause();
    CREATE TRIGGER pause AFTER INSERT ON "CatgaJobRuns" EXECUTE FUNCTION pause();
    """);
foreach (bool isDelayedFirst in new[] { false, true })
{
    Guid id = Guid.NewGuid();
    await using var transaction = await database.BeginTransactionAsync();
    await database.ExecuteSqlRawAsync("SELECT pg_advisory_xact_lock(1)");
    Task first = AddAsync(id, isDelayedFirst);
    await UntilWaitingAsync(1);
    Task second = AddAsync(id, !isDelayedFirst);
    await UntilWaitingAsync(2);

    await transaction.CommitAsync();
    await Task.WhenAll(first, second);

    Assert.Equal(isDelayedFirst, (await app.FindAsync(id)).Queue is null);
    await app.Jobs().CancelAsync(id).OkAsync();
    Assert.Empty(await app.Jobs().FindRunsAsync(new() { State = JobRunState.Waiting }).OkAsync());
}

// A service that starts can wait for a lock too, so only the callers count.
Task UntilWaitingAsync(int callers) => UntilAsync("the callers wait", async () => callers == await InScopeAsync(app, (Desk desk) => desk.Database
    .SqlQuery<int>($"""
        SELECT 1 FROM pg_stat_activity
        WHERE wait_event_type = 'Lock' AND datname = current_database() AND query ~ 'INSERT INTO "Catga(JobRuns|Work)"'
        """).CountAsync()));

Task AddAsync(Guid id, bool isDelayed) =>
    (isDelayed ? app.Jobs().SendAtAsync(new Remind(), DateTimeOffset.UtcNow.AddDays(1), id) : app.Jobs().EnqueueAsync(new Remind(), id)).OkAsync();

record Remind : ICommand;

class RemindHandler(Desk desk) : IRequestHandler<Remind>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        desk.Write("reminded");
        return Unit.Value;
    }
}
