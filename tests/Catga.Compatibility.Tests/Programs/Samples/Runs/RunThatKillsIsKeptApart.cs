// Two runs of different queues have been through two crashes. They do not make their last attempts together.
// Uses: StoredRuns
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite());
DateTimeOffset now = DateTimeOffset.UtcNow;
JobRun run = new() { Id = Guid.NewGuid(), Job = "", Message = "Step", Content = "{}", DueAt = now, StartAt = now, Starts = 2, Queue = "steps" };

await app.StoreAsync(run, run with { Id = Guid.NewGuid(), Queue = "default" });
await UntilAsync("both decisions", async () => Seen.Count
    + (await app.Jobs().FindRunsAsync(new() { State = JobRunState.Waiting }).OkAsync()).Count(each => each.Version > 1) == 2);

Assert.Single(Seen);
Gate.SetResult();

record Step : ICommand;

[NotTransactional, Background(Queue = "steps")]
class StepHandler : IRequestHandler<Step>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Step request, CancellationToken cancellationToken)
    {
        Seen.Enqueue("begun");
        await Gate.Task.WaitAsync(cancellationToken);
        return Unit.Value;
    }
}
