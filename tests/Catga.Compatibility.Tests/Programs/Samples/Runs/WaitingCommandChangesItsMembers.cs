// A new version of the program removes one member of a waiting command, and adds an unrelated optional one.
// The value would be lost, so the run waits until the program declares the removal.
// Uses: Shop
// Uses: StoredRuns
Assert.Contains("fax", (await RunAsync(isDeclared: false)).Error);
Assert.Null(RemindHandler.Last);

Assert.Equal(JobRunState.Succeeded, (await RunAsync(isDeclared: true)).State);
Assert.Equal(new Remind(7), RemindHandler.Last);

static async Task<JobRun> RunAsync(bool isDeclared)
{
    WebApplicationBuilder builder = CreateBuilder();
    if (isDeclared)
        builder.Services.AddConversion<Remind>(json => json.Remove("fax"));
    builder.Services.AddShop(NewSqlite()).AddJobs();
    WebApplication app = builder.Build();
    await InScopeAsync(app, (Shop shop) => shop.Database.EnsureCreatedAsync());
    JobRun run = new()
    {
        Id = Guid.NewGuid(),
        Job = "",
        Queue = "default",
        Message = "Remind",
        Content = """{"order":7,"fax":"0123"}""",
        DueAt = DateTimeOffset.UtcNow,
        StartAt = DateTimeOffset.UtcNow,
    };
    await app.StoreAsync(run);

    IJobScheduler jobs = (await StartAsync(app)).Services.GetRequiredService<IJobScheduler>();

    await UntilAsync("an attempt has ended", async () =>
        (run = (await jobs.FindRunAsync(run.Id)).Value) is { State: JobRunState.Succeeded } or { Error: not null });
    return run;
}

record Remind(int Order, string Language = "en") : ICommand;

class RemindHandler : IRequestHandler<Remind>
{
    public static Remind? Last;

    public async ValueTask<CatgaResult<Unit>> HandleAsync(Remind remind, CancellationToken cancellationToken)
    {
        Last = remind;
        return Unit.Value;
    }
}
