// The attempts of [Background] apply to a recurring job.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite());

await UntilAsync("the job", async () => (await app.Jobs().RunNowAsync("Report")).IsSuccess);
await UntilAsync("the failure", async () => await app.Jobs().ReadFailedRunsAsync().OkAsync() is [_]);

Assert.Single(Seen);

record Report : ICommand;

[Schedule("1.00:00:00"), Background(MaxAttempts = 1, FirstPauseSeconds = 0)]
class ReportHandler : IRequestHandler<Report>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Report request, CancellationToken cancellationToken)
    {
        Seen.Enqueue("begun");
        return CatgaError.Unavailable("The printer is off.");
    }
}
