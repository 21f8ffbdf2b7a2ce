// A job commits although it stops its own run and removes itself.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite());

await app.Jobs().SaveJobAsync("poll", new Poll(), JobSchedule.Every(TimeSpan.FromSeconds(1))).OkAsync();
await UntilAsync("the removal", async () => await app.Jobs().ReadJobsAsync().OkAsync() is []);

Assert.Equal(["done"], await app.RowsAsync());

record Poll : ICommand;

class PollHandler(Desk desk, IJobScheduler jobs, CurrentRun run) : IRequestHandler<Poll>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Poll request, CancellationToken cancellationToken)
    {
        desk.Write("done");
        await jobs.StopRunAsync(run.Id!.Value).OkAsync();
        return await jobs.RemoveJobAsync("poll");
    }
}
