using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;
using Catga.Cluster.Owners;
using Catga.TestKit.Clocks;

namespace Catga.Cluster.Tests.Owners;

public sealed class ClaimLockBatcherTests
{
    private readonly SlowLeader _leader = new();
    private readonly ClaimLockBatcher _locks;

    public ClaimLockBatcherTests() => _locks = new(_leader, TimeSpan.FromSeconds(5), new FakeTimeProvider());

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Claims_that_wait_at_the_same_time_share_requests_to_the_leader()
    {
        string[] keys = [.. Enumerable.Range(0, KeyedTaskCoordinator.MaxLocksPerAcquire + 2).Select(index => $"device-{index}")];

        Task[] claims = [.. keys.Select(key => _locks.TryTakeAsync(key, TestToken))];
        _leader.FirstResponse.SetResult();
        await Task.WhenAll(claims);

        Assert.Equal([1, KeyedTaskCoordinator.MaxLocksPerAcquire, 1], _leader.Requests.Select(request => request.Count));
        Assert.Equal(keys, _leader.Requests.SelectMany(request => request));
    }

    [Fact]
    public async Task A_failed_request_does_not_fail_the_claims_that_wait_behind_it()
    {
        (Task first, Task second) = (_locks.TryTakeAsync("a", TestToken), _locks.TryTakeAsync("b", TestToken));

        _leader.FirstResponse.SetException(new IOException());

        await Assert.ThrowsAsync<IOException>(() => first);
        Assert.Null(await Record.ExceptionAsync(() => second));
    }

    [Fact]
    public async Task The_lock_of_a_claim_that_is_canceled_while_it_waits_is_not_requested()
    {
        using CancellationTokenSource leaving = new();
        Task[] claims = [_locks.TryTakeAsync("a", TestToken), _locks.TryTakeAsync("b", leaving.Token), _locks.TryTakeAsync("c", TestToken)];

        await leaving.CancelAsync();
        _leader.FirstResponse.SetResult();
        await Task.WhenAll(claims);

        Assert.Equal(["a", "c"], _leader.Requests.SelectMany(request => request));
    }

    [Fact]
    public async Task Claims_that_end_at_the_same_time_share_a_request_to_the_leader()
    {
        Task[] releases = [.. Enumerable.Range(0, 1_000).Select(_ => _locks.ReleaseAsync(null!))];

        _leader.FirstResponse.SetResult();
        await Task.WhenAll(releases);

        Assert.Equal([1, 999], _leader.Releases);
    }

    private sealed class SlowLeader : IBatchedLockClient
    {
        public TaskCompletionSource FirstResponse { get; } = new();

        public List<IReadOnlyList<string>> Requests { get; } = [];

        public List<int> Releases { get; } = [];

        public Task NextRelease => throw new NotSupportedException();

        public async Task<LockLease?[]> TryTakeAsync(IReadOnlyList<string> resources, CancellationToken cancellationToken)
        {
            Requests.Add(resources);
            if (Requests.Count == 1)
                await FirstResponse.Task;
            return new LockLease?[resources.Count];
        }

        public Task<CatgaResult<KeyHoldersSnapshot>> ReadAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<CatgaResult<KeyHolder>> FindAsync(FindHolder query, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<CatgaResult<ClaimsOfNode[]>> ListClaimsAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task ReleaseAsync(IReadOnlyList<LockLease> locks, CancellationToken cancellationToken)
        {
            Releases.Add(locks.Count);
            return FirstResponse.Task;
        }

        public Task NotifyAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
