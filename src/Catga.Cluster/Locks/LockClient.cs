using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;

namespace Catga.Cluster.Locks;

/// <summary>Sends this node's lock requests to the leader, and renews all granted locks together.</summary>
/// <remarks>If these renewals are late, <see cref="FallbackLockRenewer"/> takes over.</remarks>
internal sealed class LockClient(
    IMediator mediator,
    IClusterEngine engine,
    NodeLocks locks,
    ThreadPoolStarvationMonitor pool,
    IOptions<LockOptions> options,
    TimeProvider clock,
    ILogger<LockClient> logger)
    : IDisposable
{
    // A batch with these limits still fits into a request between nodes. A longer name gets its own request.
    private const int MaxPerBatch = 2_000;
    private const int MaxBatchedNameLength = 400;

    private readonly Lock _lock = new();
    private bool _isRenewing;
    private bool _isDisposed;

    /// <summary>How long a request waits for a response that the leader can give at once.</summary>
    public static TimeSpan RequestTimeout { get; } = TimeSpan.FromSeconds(2);

    /// <summary>Sends a request for one lock, which can wait in the leader's queue.</summary>
    public Task<CatgaResult<LockReply>> SendAsync(LockRequest request, CancellationToken cancellationToken) => AskAsync(
        token => mediator.SendAsync<LockRequest, LockReply>(request, token), TimeoutOf(request.Wait),
        cancellationToken);

    /// <summary>Begins to hold a lock that the leader has granted to the application.</summary>
    /// <param name="granted">The request for the lock.</param>
    /// <param name="token">The fencing token.</param>
    /// <param name="askedAt">The clock's timestamp before the leader was asked.</param>
    public LockLease Hold(LockRequest granted, long token, long askedAt)
    {
        BatchedLock renewal = new(granted.Resource, granted.Holder, token);
        LockLease held = Hold(new Grant(this, renewal, IsBatched: false), token, askedAt);

        // After a wait, the lock could expire before the next round.
        if (clock.GetElapsedTime(askedAt) > options.Value.RenewalInterval / 2)
            _ = RenewAsync([held]);
        return held;
    }

    /// <summary>Takes the locks that are free, without waiting for the others.</summary>
    /// <returns>The lock for each name, in the same order; null where it was not granted.</returns>
    public async Task<LockLease?[]> TryTakeAsync(
        IReadOnlyList<string> resources, CancellationToken cancellationToken)
    {
        BatchedLock[] asked = [.. resources.Select(resource => new BatchedLock(resource, Guid.NewGuid()))];
        long askedAt = clock.GetTimestamp();
        if (await SendAsync(LockAction.Acquire, asked, cancellationToken).ConfigureAwait(false) is not { } reply)
        {
            // The leader may have granted locks that nobody uses.
            await SendAsync(LockAction.Release, asked, cancellationToken).ConfigureAwait(false);
            return new LockLease?[asked.Length];
        }

        HashSet<int> refused = [.. reply.Refused];
        return
        [
            .. asked.Select((one, index) => refused.Contains(index)
                ? null
                : Hold(new Grant(this, one with { Token = reply.Token }, IsBatched: true), reply.Token, askedAt)),
        ];
    }

    /// <summary>Releases a lock, or leaves its queue. If that fails, the entry expires on the leader.</summary>
    public Task ReleaseAsync(string resource, Guid holder) =>
        SendAsync(new LockRequest(LockAction.Release, resource, holder), CancellationToken.None);

    /// <summary>Releases locks from <see cref="TryTakeAsync"/>. If that fails, they expire on the leader.</summary>
    /// <returns>The locks that the leader was asked to release.</returns>
    public async Task<BatchedLock[]> ReleaseAsync(
        IReadOnlyList<LockLease> held, CancellationToken cancellationToken)
    {
        BatchedLock[] released = [.. held.Select(RenewalOf).Where(each => locks.Contains(each.Holder))];
        foreach (LockLease each in held)
            await each.DisposeAsync().ConfigureAwait(false);

        // Without a leader, no release is needed, because the next leader will not know the locks.
        if (engine.Status.LeaderNodeId is null)
            return [];

        foreach (BatchedLock[] part in released.Chunk(MaxPerBatch))
            await SendAsync(LockAction.Release, part, cancellationToken).ConfigureAwait(false);
        return released;
    }

    /// <summary>Sends a request with a timeout. Every failure, even a cancellation, is returned as an error.</summary>
    public async Task<CatgaResult<T>> AskAsync<T>(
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

    public void Dispose()
    {
        lock (_lock)
            _isDisposed = true;
    }

    private static BatchedLock RenewalOf(LockLease held) => ((Grant)held.Grant).Renewal;

    private LockLease Hold(Grant grant, long token, long askedAt)
    {
        (string resource, Guid holder, long reclaimedWith) = grant.Renewal;
        LockLease held = new(resource, new(token), options.Value.TimeToRely, askedAt, grant, clock, pool.Timers);
        locks.Add(held, new(LockAction.Renew, resource, holder, Node: engine.Status.NodeId, Token: reclaimedWith));
        if (!held.IsValid)
            locks.Remove(holder);

        bool wasRenewing;
        lock (_lock)
        {
            wasRenewing = _isRenewing;
            _isRenewing = true;
        }

        if (!wasRenewing)
        {
            // The caller must not pass on its context, such as its transaction or its user.
            using (ExecutionContext.SuppressFlow())
                _ = RenewWhileHeldAsync();
        }

        return held;
    }

    private async Task RenewWhileHeldAsync()
    {
        long startedAt = clock.GetTimestamp();
        while (true)
        {
            TimeSpan delay = options.Value.RenewalInterval - clock.GetElapsedTime(startedAt);
            if (delay > TimeSpan.Zero)
                await Task.Delay(delay, clock, CancellationToken.None).ConfigureAwait(false);
            startedAt = clock.GetTimestamp();
            lock (_lock)
            {
                _isRenewing = !_isDisposed && !locks.IsEmpty;
                if (!_isRenewing)
                    return;
            }

            await Task.WhenAll(locks.ValidLocks
                    .GroupBy(held => held.Resource.Length > MaxBatchedNameLength ? held : null)
                    .SelectMany(group => group.Chunk(MaxPerBatch))
                    .Select(RenewAsync))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RenewAsync(LockLease[] held)
    {
        long askedAt = clock.GetTimestamp();
        if (await SendAsync(LockAction.Renew, Array.ConvertAll(held, RenewalOf), CancellationToken.None)
            .ConfigureAwait(false) is not { } reply)
        {
            return;
        }

        HashSet<int> refused = [.. reply.Refused];
        foreach ((int index, LockLease each) in held.Index())
        {
            if (refused.Contains(index))
                each.Lose();
            else
                each.Extend(askedAt);
        }
    }

    /// <summary>Returns the leader's response; null if there is none.</summary>
    private async Task<LockBatchReply?> SendAsync(
        LockAction action, BatchedLock[] batch, CancellationToken cancellationToken)
    {
        if (batch.Length == 0)
            return null;

        CatgaResult<LockBatchReply> answer = await AskAsync(
            token => mediator.SendAsync(new LockBatch(action, engine.Status.NodeId, batch), token),
            TimeoutOf(wait: TimeSpan.Zero),
            cancellationToken).ConfigureAwait(false);
        return answer.IsSuccess ? answer.Value : null;
    }

    // A response is useless if it takes longer than a holder may rely on its lock.
    private TimeSpan TimeoutOf(TimeSpan wait) =>
        TimeSpan.FromTicks(long.Min(options.Value.TimeToRely.Ticks, (wait + RequestTimeout).Ticks));

    // The holder of a batched lock releases it together with others.
    private ValueTask EndAsync(Grant grant)
    {
        locks.Remove(grant.Renewal.Holder);
        return grant.IsBatched ? default : new(ReleaseAsync(grant.Renewal.Resource, grant.Renewal.Holder));
    }

    private void Lose(Grant grant, CancellationTokenSource lost)
    {
        locks.Remove(grant.Renewal.Holder);
        try
        {
            lost.Cancel();
        }
        catch (AggregateException failure)
        {
            LockLog.CallbackFailed(logger, failure, LogSafeText.Escape(grant.Renewal.Resource));
        }

        if (!grant.IsBatched)
            pool.Explain($"the lock {LogSafeText.Escape(grant.Renewal.Resource)}");
    }

    private sealed record Grant(LockClient Client, BatchedLock Renewal, bool IsBatched) : ILockGrant
    {
        public ValueTask ReleaseAsync() => Client.EndAsync(this);

        public void Lose(CancellationTokenSource lost) => Client.Lose(this, lost);
    }
}
