// Nobody can remove a job or a handler that a running worker has, and a schedule does not outlive its process.
// Uses: Works
const string Often = "*/2 * * * * *";
string database = await NewPostgresAsync();
WebApplication web = await LaunchAsync(database, "Web", _ => { });
WebApplication worker = await LaunchWorkerAsync(Often);
await ScheduledAsync(Often);

Assert.Contains("A running process of Worker", (await web.Jobs().RetireHandlerAsync("Placed#Mail")).Error?.Message);
Assert.Contains("another running process", (await web.Jobs().RemoveJobAsync("Place")).Error?.Message);
Assert.Contains("another running process", (await web.Jobs().SaveJobAsync("Place", new Place(0, 0, null), new("0 3 * * *"))).Error?.Message);

await UntilAsync("two runs", async () => (await web.RowsAsync()).Length >= 2);
WebApplication canary = await LaunchWorkerAsync("0 0 1 1 *");
await ScheduledAsync("0 0 1 1 *");
DateTimeOffset replaced = DateTimeOffset.UtcNow;
await UntilAsync("a due time of the worker", () => DateTimeOffset.UtcNow > replaced.AddSeconds(5));
await canary.StopAsync();
await ScheduledAsync(Often);
int mails = (await web.RowsAsync()).Length;
await UntilAsync("the next run", async () => (await web.RowsAsync()).Length > mails);
await UntilAsync("the record of the missed run", async () =>
    (await web.Jobs().ReadRunsAsync("Place").OkAsync()).Any(run => run.State == JobRunState.Missed));
Assert.NotEqual(0, Logged($"now has the schedule \"{Often}\""));
Assert.Equal(0, Logged("does not run it"));

await worker.StopAsync();
await web.Jobs().RetireHandlerAsync("Placed#Mail").OkAsync();
await web.Jobs().RemoveJobAsync("Place").OkAsync();

Task<WebApplication> LaunchWorkerAsync(string schedule) => LaunchAsync(
    database,
    "Worker",
    services => services.AddNotificationHandler<Placed, Mail>().AddSchedule(new Place(0, 1, null), new JobSchedule(schedule)));

Task ScheduledAsync(string schedule) =>
    UntilAsync(schedule, async () => await web.Jobs().ReadJobsAsync().OkAsync() is [var job] && job.Schedule == schedule);

class Mail(Desk desk) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        desk.Write($"Mail {placed.Order}");
    }
}
