using System.Collections.Concurrent;
using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Locks;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Holds the locks of keyed tasks and claims, with one request to the leader for all of them.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class BatchedLockClient(
    IMediator mediator,
    IClusterMessenger messenger,
    IClusterEngine engine,
    NodeLocks kept,
    ThreadPoolStarvationMonitor pool,
    IOptions<LockOptions> options,
    TimeProvider clock)
    : IBatchedLockClient, IRequestHandler<KeysReleased>
{
    // With the longest keys, a batch still fits into a request between nodes.
    private const int MaxPerBatch = 2_000;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan NotifyTimeout = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<DistributedLock, BatchedLock> _heldLocks = new();
    private readonly ChangeSignal _lockReleased = new();
    private volatile CachedHolders _cachedHolders = new(Digest: null, KeyHolders.Read([]));

    public Task NextRelease => _lockReleased.Next;

    private string Node => engine.Status.NodeId;

    public ValueTask<CatgaResult<Unit>> HandleAsync(KeysReleased request, CancellationToken cancellationToken)
    {
        _lockReleased.Fire();
        return new(CatgaResult.Success());
    }

    public async Task<CatgaResult<KeyHoldersSnapshot>> ReadAsync(CancellationToken cancellationToken)
    {
        CachedHolders known = _cachedHolders;
        CatgaResult<HolderList> answer =
            await QueryAsync(new ListHolders(known.Digest), cancellationToken).ConfigureAwait(false);
        if (!answer.TryGetValue(out HolderList? list, out CatgaError? error))
            return error;

        if (list.ByNode is not null)
            _cachedHolders = known = new(list.Digest, KeyHolders.Read(list.ByNode));
        return new KeyHoldersSnapshot(known.Tasks, list.IsInGracePeriod);
    }

    public Task<CatgaResult<KeyHolder>> FindAsync(FindHolder query, CancellationToken cancellationToken) =>
        QueryAsync(query, cancellationToken);

    public async Task<CatgaResult<KeyHolder>[]> FindAllAsync(FindHolder[] queries, CancellationToken cancellationToken)
    {
        CatgaResult<KeyHolder[]> answer =
            await QueryAsync(new FindHolders(queries), cancellationToken).ConfigureAwait(false);
        return answer.TryGetValue(out KeyHolder[]? holders, out CatgaError? error)
            ? Array.ConvertAll(holders, CatgaResult.Success)
            : Array.ConvertAll(queries, _ => (CatgaResult<KeyHolder>)error);
    }

    public Task<CatgaResult<ClaimsOfNode[]>> ListClaimsAsync(CancellationToken cancellationToken) =>
        QueryAsync(new ListClaims(), cancellationToken);

    public async Task<DistributedLock?[]> TryTakeAsync(
        IReadOnlyList<string> resources, CancellationToken cancellationToken)
    {
        BatchedLock[] asked = [.. resources.Select(resource => new BatchedLock(resource, Guid.NewGuid()))];
        long askedAt = clock.GetTimestamp();
        LockReply?[] replies = await SendAsync(LockAction.Acquire, asked, cancellationToken).ConfigureAwait(false);
        DistributedLock?[] granted =
        [
            .. asked.Zip(replies, (one, reply) =>
                reply is { IsHeld: true } ? HoldLock(one with { Token = reply.Token }, askedAt) : null),
        ];

        // Without a response, the leader may have granted a lock that nobody uses, so release it.
        BatchedLock[] uncertain = [.. asked.Where((_, index) => replies[index] is null)];
        await SendAsync(LockAction.Release, uncertain, cancellationToken).ConfigureAwait(false);
        return granted;
    }

    public Task RenewAsync(string prefix, CancellationToken cancellationToken) => Task.WhenAll(_heldLocks.ToArray()
        .Where(held => held.Key.IsValid && held.Key.Resource.StartsWith(prefix, StringComparison.Ordinal))
        .Chunk(MaxPerBatch).Select(async part =>
        {
            long askedAt = clock.GetTimestamp();
            LockReply?[] replies = await SendAsync(
                LockAction.Renew, [.. part.Select(held => held.Value)], cancellationToken).ConfigureAwait(false);
            foreach ((DistributedLock held, LockReply? reply) in part.Select(each => each.Key).Zip(replies))
            {
                if (reply is { IsHeld: true })
                    held.Extend(askedAt);
                else if (reply is not null)
                    held.Lose();
            }
        }));

    public async Task ReleaseAsync(IReadOnlyList<DistributedLock> locks, CancellationToken cancellationToken)
    {
        BatchedLock[] released = [.. locks.Select(_heldLocks.GetValueOrDefault).OfType<BatchedLock>()];
        foreach (DistributedLock held in locks)
            await held.DisposeAsync().ConfigureAwait(false);

        // Without a leader, no release is needed, because the next leader will not know the locks.
        if (released.Length == 0 || engine.Status.LeaderNodeId is null)
            return;

        foreach (BatchedLock[] part in released.Chunk(MaxPerBatch))
            await SendAsync(LockAction.Release, part, cancellationToken).ConfigureAwait(false);
        if (Array.Exists(released, each => HolderList.IsKeyedTaskLock(each.Resource)))
            await NotifyOthersAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task NotifyAsync(CancellationToken cancellationToken)
    {
        _lockReleased.Fire();
        return NotifyOthersAsync(cancellationToken);
    }

    private async Task NotifyOthersAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(_cachedHolders.Tasks.Values.SelectMany(task => task.Nodes).Distinct().Except([Node]).Select(
            node => AskAsync<Unit>(
                async token =>
                    (await messenger.SendToNodeAsync(node, new KeysReleased(), token).ConfigureAwait(false)).Result,
                NotifyTimeout,
                cancellationToken))).ConfigureAwait(false);

    // Unlike application locks, these locks survive a leader change even if the leader's own node holds them.
    private DistributedLock HoldLock(BatchedLock granted, long askedAt)
    {
        Grant grant = new(this);
        DistributedLock held = grant.GrantedLock = new(
            granted.Resource, new FencingToken(granted.Token), options.Value.TimeToRely, askedAt, grant, clock,
            pool.Timers);
        _heldLocks[held] = granted;
        kept.Add(held, new(LockAction.Renew, granted.Resource, granted.Holder, Node: Node, Token: granted.Token));
        if (!held.IsValid)
            Forget(held);
        return held;
    }

    private void Forget(DistributedLock? held)
    {
        if (held is not null && _heldLocks.TryRemove(held, out BatchedLock? batched))
            kept.Remove(batched.Holder);
    }

    /// <summary>Returns the leader's response for each lock; null where there is none.</summary>
    private async Task<LockReply?[]> SendAsync(
        LockAction action, BatchedLock[] locks, CancellationToken cancellationToken)
    {
        LockReply?[] replies = new LockReply?[locks.Length];
        if (locks.Length == 0)
            return replies;

        LockBatch batch = new(action, Node, locks);
        CatgaResult<LockBatchReply> answer = await AskAsync(
            token => mediator.SendAsync(batch, token), RequestTimeout, cancellationToken).ConfigureAwait(false);
        if (answer.TryGetValue(out LockBatchReply? reply, out _))
        {
            Array.Fill(replies, new LockReply(IsHeld: true, reply.Token));
            foreach (int index in reply.Refused)
                replies[index] = new(IsHeld: false);
        }

        return replies;
    }

    // Every application's dashboard also sends these queries, so they bypass any custom forwarder.
    private Task<CatgaResult<T>> QueryAsync<T>(IQuery<T> query, CancellationToken cancellationToken) => AskAsync<T>(
        async token => (await messenger.SendToLeaderAsync(query, token).ConfigureAwait(false)).Result,
        RequestTimeout,
        cancellationToken);

    // The next round retries, so every failure, even a cancellation, is returned as an error instead of thrown.
    private async Task<CatgaResult<T>> AskAsync<T>(
        Func<CancellationToken, ValueTask<CatgaResult<T>>> ask, TimeSpan within, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(within, clock, cancellationToken);
        try
        {
            return await ask(limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            return CatgaError.Unavailable(limit.HasPassed ? "The leader did not respond in time." : failure.Message);
        }
    }

    private sealed record CachedHolders(long? Digest, IReadOnlyDictionary<string, KeyHolders> Tasks);

    private sealed class Grant(BatchedLockClient locks) : ILockGrant
    {
        public DistributedLock? GrantedLock { get; set; }

        public bool IsBatched => true;

        public ValueTask<CatgaResult<bool>> RenewAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException("These locks are renewed together.");

        public ValueTask ReleaseAsync()
        {
            locks.Forget(GrantedLock);
            return default;
        }

        public void Lose(CancellationTokenSource lost)
        {
            locks.Forget(GrantedLock);
            lost.Cancel();
        }
    }
}
