// A controller, and then a handler, sends three requests in parallel in its scope.
// Uses: Ledger
await using Request request = new(await Ledger.StartAsync(await NewPostgresAsync()));

await SendThreeAsync();
Assert.True(await request.SendAsync(SendThreeAsync));

async Task SendThreeAsync()
{
    TaskCompletionSource allAreSent = new(TaskCreationOptions.RunContinuationsAsynchronously);
    Task<bool[]> answers = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => request.SendAsync(() => allAreSent.Task)));
    allAreSent.SetResult();
    Assert.All(await answers, Assert.True);
}
