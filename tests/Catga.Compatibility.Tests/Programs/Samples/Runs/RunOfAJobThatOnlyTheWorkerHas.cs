// The job of a worker runs while a web process has the scheduler.
// Uses: Works
string database = await NewPostgresAsync();
WebApplication web = await LaunchAsync(database, "Web", services => services.AddSchedule(new Place(0, 0, null), TimeSpan.FromDays(1)));
await UntilAsync("the scheduler", async () => await web.Jobs().ReadJobsAsync().OkAsync() is [_]);

await LaunchAsync(database, "Worker", services => services.AddCatga().AddSchedule(new Remind(), TimeSpan.FromSeconds(1)));

await UntilAsync("two runs", async () => (await web.RowsAsync()).Length >= 2);

record Remind : ICommand;

class RemindHandler(Desk desk) : IRequestHandler<Remind>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        desk.Write("reminded");
        return Unit.Value;
    }
}
