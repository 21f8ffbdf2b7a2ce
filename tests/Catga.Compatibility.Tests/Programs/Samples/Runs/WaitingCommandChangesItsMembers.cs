// A new version of the program removes one member of a waiting command, and adds an unrelated optional one.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite()).AddJobs();
WebApplication app = builder.Build();
await InScopeAsync(app, (Shop shop) => shop.Database.EnsureCreatedAsync());
JobRun stored = new()
{
    Id = Guid.NewGuid(), Job = "", Message = "Remind", Content = """{"order":7,"fax":"0123"}""",
    DueAt = DateTimeOffset.UtcNow, StartAt = DateTimeOffset.UtcNow,
};
IJobStore store = app.Services.GetRequiredService<IJobStore>();
await store.SaveAsync(new() { Runs = [stored] });

await StartAsync(app);

await UntilAsync("an attempt has ended", async () =>
    await store.FindRunsAsync([stored.Id]) is [{ State: JobRunState.Succeeded } or { Failures: > 0 }]);
Assert.Equal(new Remind(7), RemindHandler.Last);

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
