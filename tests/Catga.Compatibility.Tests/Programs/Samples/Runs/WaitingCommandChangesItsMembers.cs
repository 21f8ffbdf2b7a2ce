// A new version of the program removes one member of a waiting command, and adds an unrelated optional one.
// That looks like a renamed member, whose value would be lost, so the run fails unless a setting allows it.
// Uses: Shop
// Uses: StoredRuns
Assert.Contains("fax", (await RunAsync()).Error);
Assert.Null(RemindHandler.Last);

Assert.Equal(JobRunState.Succeeded, (await RunAsync("Catga:Jobs:RefusesRenamedMembers=false")).State);
Assert.Equal(new Remind(7), RemindHandler.Last);

static async Task<JobRun> RunAsync(params string[] settings)
{
    WebApplicationBuilder builder = CreateBuilder(settings);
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
        (run = (await jobs.FindRunAsync(run.Id)).Value) is { State: JobRunState.Succeeded } or { Failures: > 0 });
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
