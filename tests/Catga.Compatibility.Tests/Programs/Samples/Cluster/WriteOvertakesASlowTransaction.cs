// By default, a transaction of the replicated store does not wait for one that runs again after a conflict.
// Release: 2f4a496
// Uses: Nodes
using Catga.Store;

WebApplication node = await LaunchAsync(NewFolder(), address: null, []);
await node.VisitAsync();
IReplicatedStore store = node.Services.GetRequiredService<IReplicatedStore>();
TaskCompletionSource retrying = new(TaskCreationOptions.RunContinuationsAsynchronously);
TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
int attempts = 0;
Task<int> slow = IncrementAsync(() =>
{
    if (++attempts == 1)
        return IncrementAsync(() => Task.CompletedTask);

    retrying.TrySetResult();
    return release.Task;
});
await retrying.Task;

// The call returns after it has proposed its commit, so even a short wait for the slow transaction would change the order.
Task<int> quick = IncrementAsync(() => Task.CompletedTask);
release.SetResult();

Assert.Equal((2, 3), (await quick, await slow));

async Task<int> IncrementAsync(Func<Task> work) => (await store.TransactAsync<int>(async (transaction, _) =>
{
    int count = transaction.Get<int>("count") + 1;
    await work();
    transaction.Put("count", count);
    return count;
})).GetValueOrThrow();
