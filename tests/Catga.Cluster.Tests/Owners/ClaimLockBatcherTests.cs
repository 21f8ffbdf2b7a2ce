using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;
using Catga.Cluster.Owners;

namespace Catga.Cluster.Tests.Owners;

public sealed class ClaimLockBatcherTests
{
    [Fact]
    public async Task Claims_that_wait_at_the_same_time_share_requests_to_the_leader()
    {
        SlowLeader leader = new();
        ClaimLockBatcher locks = new(leader);
        string[] keys = [.. Enumerable.Range(0, KeyedTaskCoordinator.MaxLocksPerAcquire + 2).Select(index => $"device-{index}")];

        Task[] claims = [.. keys.Select(locks.TryTakeAsync)];
        leader.FirstResponse.SetResult();
        await Task.WhenAll(claims);

        Assert.Equal([1, KeyedTaskCoordinator.MaxLocksPerAcquire, 1], leader.Requests.Select(request => request.Count));
        Assert.Equal(keys, leader.Requests.SelectMany(request => request));
    }

    [Fact]
    public async Task A_failed_request_does_not_fail_the_claims_that_wait_behind_it()
    {
        SlowLeader leader = new();
        ClaimLockBatcher locks = new(leader);
        (Task first, Task second) = (locks.TryTakeAsync("a"), locks.TryTakeAsync("b"));

        leader.FirstResponse.SetException(new IOException());

        await Assert.ThrowsAsync<IOException>(() => first);
        Assert.Null(await Record.ExceptionAsync(() => second));
    }

    private sealed class SlowLeader : IBatchedLockClient
    {
        public TaskCompletionSource FirstResponse { get; } = new();

        public List<IReadOnlyList<string>> Requests { get; } = [];

        public Task NextRelease => throw new NotSupportedException();

        public async Task<DistributedLock?[]> TryTakeAsync(IReadOnlyList<string> resources, CancellationToken cancellationToken)
        {
            Requests.Add(resources);
            if (Requests.Count == 1)
                await FirstResponse.Task;
            return new DistributedLock?[resources.Count];
        }

        public Task<CatgaResult<KeyHoldersSnapshot>> ReadAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<CatgaResult<KeyHolder>> FindAsync(FindHolder query, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<CatgaResult<ClaimsOfNode[]>> ListClaimsAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task RenewAsync(string prefix, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task ReleaseAsync(IReadOnlyList<DistributedLock> locks, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task NotifyAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
