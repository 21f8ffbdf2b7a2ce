// Release: 456fcfd
// CancelAsync reaches the reminder of an order whose confirmation has the same id, and has run or was cancelled.
// Uses: Works
WebApplication app = await LaunchAsync(NewSqlite(), "Catga:Jobs:QueueLimits:paused=0");
(Guid confirmed, Guid waiting, DateTimeOffset tomorrow) = (Guid.NewGuid(), Guid.NewGuid(), DateTimeOffset.UtcNow.AddDays(1));
await app.Jobs().EnqueueAsync(new Place(0, 0, null), confirmed).OkAsync();
await app.EndedAsync(confirmed);
await app.Jobs().EnqueueAsync(new Confirm(), waiting).OkAsync();
await app.Jobs().SendAtAsync(new Place(1, 0, null), tomorrow, confirmed).OkAsync();
await app.Jobs().SendAtAsync(new Place(2, 0, null), tomorrow, waiting).OkAsync();

await app.Jobs().CancelAsync(confirmed).OkAsync();
await app.Jobs().CancelAsync(waiting).OkAsync();
Assert.Equal([(waiting, null)], (await FindWaitingAsync()).Select(run => (run.Id, run.Queue)));
await app.Jobs().CancelAsync(waiting).OkAsync();
Assert.Empty(await FindWaitingAsync());

// The confirmation does not take the place of the cancelled reminder, where it would run a second time.
await app.Jobs().SendAtAsync(new Place(0, 0, null), tomorrow, confirmed).OkAsync();
Assert.Empty(await FindWaitingAsync());

// A cancelled reminder can be scheduled again.
await app.Jobs().SendAtAsync(new Place(1, 0, null), tomorrow, confirmed).OkAsync();
Assert.Equal(confirmed, Assert.Single(await FindWaitingAsync()).Id);

Task<IReadOnlyList<JobRun>> FindWaitingAsync() => app.Jobs().FindRunsAsync(new() { State = JobRunState.Waiting }).OkAsync();

record Confirm : ICommand;

[Background(Queue = "paused")]
class ConfirmHandler : IRequestHandler<Confirm>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Confirm confirm, CancellationToken cancellationToken) => new(Unit.Value);
}
