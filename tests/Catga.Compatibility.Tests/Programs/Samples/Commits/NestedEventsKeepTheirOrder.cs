// A handler and its nested commands enqueue events with one key.
// Uses: Ledger
foreach (string database in (string[])[NewSqlite(), await NewPostgresAsync()])
{
    ConcurrentQueue<int> steps = new();
    await using Request request = new(await Ledger.StartAsync(database, services => services.AddSingleton(steps)));
    for (int first = 0; first < 30; first += 3)
    {
        Assert.True(await request.SendAsync(async () =>
        {
            request.Get<IOutbox>().Enqueue(new Step(first), "order 7");
            Assert.True(await request.SendAsync(async () => request.Get<IOutbox>().Enqueue(new Step(first + 1), "order 7")));
            request.Get<IOutbox>().Enqueue(new Step(first + 2), "order 7");
        }));
        await request.ReadHeardAsync();
    }

    Assert.Equal(Enumerable.Range(0, 30), steps);
}

record Step(int Number) : INotification;

class StepHandler(ConcurrentQueue<int> steps) : INotificationHandler<Step>
{
    public async ValueTask HandleAsync(Step step, CancellationToken cancellationToken) => steps.Enqueue(step.Number);
}
