using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Operations;

namespace Catga.Cluster.Locks;

/// <summary>Grants the locks of the cluster while this node leads. Each leadership has its own table.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class LockService(
    IClusterEngine engine,
    OwnLeadershipTracker tracker,
    LeadershipScope admission,
    IOptions<LockOptions> options,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock)
    : IRequestHandler<LockRequest, LockReply>,
    IRequestHandler<LockBatch, LockBatchReply>,
    IRequestHandler<ListHolders, HolderList>,
    IRequestHandler<FindHolder, KeyHolder>,
    IRequestHandler<FindHolders, KeyHolder[]>,
    IRequestHandler<ListClaims, ClaimsOfNode[]>,
    IRequestHandler<RenewLocks, Renewals>,
    IRequestHandler<ListLocks, IReadOnlyList<HeldLock>>
{
    private readonly Lock _lock = new();

    // Waiting requests may use only half of the concurrency limit, so that other commands, such as releases, can run.
    private readonly int _maxWaiting = Math.Max(1, cluster.Value.Forwarding.MaxConcurrentRequests / 2);
    private LeadershipTerm? _leadershipTerm;
    private LockTable? _table;
    private int _waitingCount;

    public async ValueTask<CatgaResult<LockReply>> HandleAsync(LockRequest request, CancellationToken cancellationToken)
    {
        if (admission.LeadershipTerm is not { } leadershipTerm)
            return ClusterErrors.NotLeader(null);
        if (request.Action == LockAction.Acquire)
            return await AcquireAsync(request, leadershipTerm, cancellationToken).ConfigureAwait(false);

        lock (_lock)
        {
            if (TableOf(leadershipTerm) is not { } table)
                return ClusterErrors.NotLeader(null);

            table.Release(request);
            return new LockReply(IsHeld: false);
        }
    }

    public async ValueTask<CatgaResult<LockBatchReply>> HandleAsync(
        LockBatch request, CancellationToken cancellationToken)
    {
        List<int> refused = [];
        lock (_lock)
        {
            if (TableOf(admission.LeadershipTerm) is not { } table)
                return ClusterErrors.NotLeader(null);
            foreach ((int index, LockRequest one) in request.Locks.Select(request.RequestFor).Index())
            {
                if (one.Action == LockAction.Release)
                    table.Release(one);
                else if (!(one.Action == LockAction.Renew ? table.TryRenew(one) : table.TryTake(one)))
                    refused.Add(index);
            }
        }

        if (request.Action != LockAction.Acquire || refused.Count == request.Locks.Length)
            return new LockBatchReply([.. refused]);

        // One token is enough, because it is greater than that of each former holder.
        return await engine.NextFencingTokenAsync(cancellationToken).ConfigureAwait(false) is { } token
            ? new LockBatchReply([.. refused], token.Value)
            : ClusterErrors.NotLeader(null);
    }

    public ValueTask<CatgaResult<HolderList>> HandleAsync(ListHolders request, CancellationToken cancellationToken) =>
        new(Read(table => table.DescribeKeys(request.KnownDigest)));

    public ValueTask<CatgaResult<KeyHolder>> HandleAsync(FindHolder request, CancellationToken cancellationToken) =>
        new(Read(table => table.Find(request)));

    public ValueTask<CatgaResult<KeyHolder[]>> HandleAsync(FindHolders request, CancellationToken cancellationToken) =>
        new(Read(table => Array.ConvertAll(request.Queries, table.Find)));

    // Sorting thousands of keys must not delay renewals.
    public ValueTask<CatgaResult<ClaimsOfNode[]>> HandleAsync(
        ListClaims request, CancellationToken cancellationToken) =>
        Read(static table => table.DescribeClaims()).TryGetValue(out HeldLock[]? held, out CatgaError? error)
            ? new(ClaimsOfNode.Of(held))
            : new(error);

    public ValueTask<CatgaResult<Renewals>> HandleAsync(RenewLocks request, CancellationToken cancellationToken) =>
        new(Renew(request));

    public ValueTask<CatgaResult<IReadOnlyList<HeldLock>>> HandleAsync(
        ListLocks request, CancellationToken cancellationToken) =>
        engine.FencingRefusal is { } reason
            ? new(CatgaError.Invalid($"This cluster cannot grant locks. {reason}"))
            : new(Read(static table => table.Describe()));

    /// <summary>Renews locks, also while leadership is handed over. A node that does not lead renews none.</summary>
    public Renewals Renew(RenewLocks request)
    {
        lock (_lock)
        {
            Guid[] renewed = TableOf(tracker.HeldTerm) is { } table
                ? [.. request.Locks.Where(table.TryRenew).Select(each => each.Holder)]
                : [];
            return new Renewals(renewed, request.AskedAt);
        }
    }

    private CatgaResult<T> Read<T>(Func<LockTable, T> read)
    {
        lock (_lock)
        {
            return TableOf(tracker.Current) is { } table
                ? CatgaResult.Success(read(table))
                : ClusterErrors.NotLeader(null);
        }
    }

    private async ValueTask<CatgaResult<LockReply>> AcquireAsync(
        LockRequest request, LeadershipTerm leadershipTerm, CancellationToken cancellationToken)
    {
        LockTable? table;
        LockQueue? queue;
        lock (_lock)
            queue = (table = TableOf(leadershipTerm))?.Enter(request);
        if (table is null || queue is null)
            return ClusterErrors.NotLeader(null);

        // A hand-over ends the wait. After that, only the work that the hand-over waits for can ask again.
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            leadershipTerm.Ending.IsCancellationRequested ? leadershipTerm.Lost : leadershipTerm.Ending);
        bool isOverLimit = Interlocked.Increment(ref _waitingCount) > _maxWaiting;
        try
        {
            TimeSpan wait = isOverLimit ? TimeSpan.Zero : request.Wait;
            if (!await WaitAsync(request.Holder, wait, table, queue, either.Token).ConfigureAwait(false))
            {
                return isOverLimit
                    ? CatgaError.Unavailable("Too many callers are waiting for locks. This caller keeps its place.")
                    : new LockReply(IsHeld: false, IsInGracePeriod: table.IsInGracePeriod);
            }

            // Creating the token also confirms that a quorum still follows this leader.
            return await engine.NextFencingTokenAsync(either.Token).ConfigureAwait(false) is { } token
                ? new LockReply(IsHeld: true, token.Value)
                : ClusterErrors.NotLeader(null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ClusterErrors.NotLeader(null);
        }
        finally
        {
            Interlocked.Decrement(ref _waitingCount);
        }
    }

    /// <summary>Waits until the caller is first in the queue, and the grace period is over.</summary>
    /// <returns>False when the caller times out first, or is no longer in the queue.</returns>
    private async ValueTask<bool> WaitAsync(
        Guid holder, TimeSpan wait, LockTable table, LockQueue queue, CancellationToken cancellationToken)
    {
        long start = clock.GetTimestamp();
        while (true)
        {
            Task changed = queue.Changed.Next;
            TimeSpan? untilGrant;
            lock (_lock)
                untilGrant = table.TimeUntilGrant(queue, holder);
            if (untilGrant is not { } longest)
                return false;
            if (longest <= TimeSpan.Zero)
                return true;
            TimeSpan left = wait - clock.GetElapsedTime(start);
            if (left <= TimeSpan.Zero)
                return false;

            // Rounded up to whole milliseconds, because a timer ignores the rest and would fire too early.
            double pause = Math.Ceiling((longest < left ? longest : left).TotalMilliseconds);
            await changed.WaitAsync(TimeSpan.FromMilliseconds(pause), clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns the table of a leadership; null when the leadership is over.</summary>
    private LockTable? TableOf(LeadershipTerm? leadershipTerm)
    {
        if (leadershipTerm is null || tracker.Ongoing != leadershipTerm)
            return null;

        // A term continues after a failed hand-over. Holders that watch it rely on the leader to remember their locks.
        IExtendsLocksDuringElection? watcher = engine as IExtendsLocksDuringElection;
        if (watcher is null ? _leadershipTerm != leadershipTerm : _leadershipTerm?.Term != leadershipTerm.Term)
            _table = new LockTable(options.Value.TimeToLive, leadershipTerm.BeganAt, clock, watcher);
        _leadershipTerm = leadershipTerm;
        return _table;
    }
}
