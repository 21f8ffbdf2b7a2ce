// A mail whose handler has [CommitOnCancellation], and ends after its cancellation, is not sent again.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite(), "Catga:Jobs:StopTimeout=00:00:00");
Guid id = await app.Jobs().EnqueueAsync(new Mail()).OkAsync();
await app.Jobs().EnqueueAsync(new Watch()).OkAsync();
await UntilAsync("both runs", () => Seen.Count == 2);

Task stopping = app.StopAsync();
await UntilAsync("the cancellation", async () => (await app.Jobs().ReadQueuesAsync().OkAsync()).Sum(queue => queue.Waiting) == 1);
Gate.SetResult();
await stopping;

Assert.Equal(JobRunState.Succeeded, (await app.FindAsync(id)).State);

record Mail : ICommand;

[NotTransactional, CommitOnCancellation, Background(MaxAttempts = 1)]
class MailHandler : IRequestHandler<Mail>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Mail request, CancellationToken cancellationToken)
    {
        Seen.Enqueue("mail");
        await Gate.Task;
        return Unit.Value;
    }
}

record Watch : ICommand;

[NotTransactional]
class WatchHandler : IRequestHandler<Watch>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Watch request, CancellationToken cancellationToken)
    {
        Seen.Enqueue("watch");
        await Task.Delay(Timeout.Infinite, cancellationToken);
        return Unit.Value;
    }
}
