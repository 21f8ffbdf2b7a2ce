using Catga.Cluster.Engines;

namespace Catga.Cluster.Locks;

/// <summary>The locks that one leadership knows. The lock service synchronizes the calls.</summary>
/// <remarks>
/// A new leader does not know the locks of the former one, which can be in use for one more time to live. During this
/// grace period it grants nothing, and a holder can reclaim its lock by renewing it with its fencing token.
/// </remarks>
/// <param name="timeToLive">How long a lock stays taken without a renewal.</param>
/// <param name="beganAt">The clock's timestamp when the leadership began.</param>
/// <param name="clock">The clock of the leader.</param>
/// <param name="engine">Delays the expiry of locks after this leader was silent; null if the engine never does.</param>
internal sealed class LockTable(
    TimeSpan timeToLive, long beganAt, TimeProvider clock, IExtendsLocksDuringElection? engine = null)
{
    private readonly Dictionary<string, LockQueue> _queues = new(StringComparer.Ordinal);
    private readonly ReleasedLockHolders _releasedHolders = new(timeToLive * 2, clock);
    private readonly Dictionary<string, long> _wantedAt = new(StringComparer.Ordinal);
    private long _cleanedAt = clock.GetTimestamp();

    public bool IsInGracePeriod => GraceLeft > TimeSpan.Zero;

    private TimeSpan GraceLeft => timeToLive - clock.GetElapsedTime(beganAt);

    /// <summary>Renews a caller's entry in the queue of a lock, or adds the caller to its end.</summary>
    public LockQueue Enter(LockRequest request)
    {
        engine?.OnLocksInUse(timeToLive);
        LockQueue queue = QueueOf(request.Resource);
        if (!_releasedHolders.Contains(request.Holder))
            queue.Enter(request);
        return queue;
    }

    /// <summary>How long a caller has to wait if nobody releases; zero or less when it gets the lock.</summary>
    /// <returns>Null if the caller is no longer in the queue.</returns>
    public TimeSpan? TimeUntilGrant(LockQueue queue, Guid holder) =>
        queue.TimeUntilFree(holder) is { } taken ? TimeSpan.FromTicks(long.Max(taken.Ticks, GraceLeft.Ticks)) : null;

    /// <summary>Grants a lock if it is free. Otherwise, the caller is not queued.</summary>
    public bool TryTake(LockRequest request)
    {
        if (IsInGracePeriod)
            return false;

        LockQueue queue = Enter(request);
        if (TimeUntilGrant(queue, request.Holder) <= TimeSpan.Zero)
        {
            _wantedAt.Remove(request.Resource);
            return true;
        }

        queue.Leave(request.Holder);
        return false;
    }

    /// <summary>Lets a holder keep its lock for another time to live.</summary>
    /// <returns>False when the caller does not hold the lock.</returns>
    public bool TryRenew(LockRequest request)
    {
        engine?.OnLocksInUse(timeToLive);
        if (IsInGracePeriod)
        {
            return request.Token != 0 && !_releasedHolders.Contains(request.Holder)
                && QueueOf(request.Resource).TryReclaim(request);
        }

        return _queues.TryGetValue(request.Resource, out LockQueue? queue) && queue.TryRenew(request.Holder);
    }

    /// <summary>Releases a lock, or removes the caller from its queue.</summary>
    public void Release(LockRequest request)
    {
        _releasedHolders.Add(request.Holder);
        if (!_queues.TryGetValue(request.Resource, out LockQueue? queue))
            return;

        queue.Leave(request.Holder);
        if (queue.IsEmpty())
            _queues.Remove(request.Resource);
    }

    /// <summary>Lists the locks that the application holds, sorted by their names.</summary>
    public IReadOnlyList<HeldLock> Describe() =>
    [
        .. ListHeldLocks(static name => !HolderList.IsKeyedTaskLock(name) && !ClaimsOfNode.IsClaimLock(name))
            .OrderBy(held => held.Resource, StringComparer.Ordinal),
    ];

    /// <summary>Lists the locks of keyed tasks.</summary>
    public HolderList DescribeKeys(long? knownDigest) =>
        HolderList.Of(ListHeldLocks(HolderList.IsKeyedTaskLock), IsInGracePeriod, knownDigest);

    /// <summary>Lists the locks of claimed keys.</summary>
    public HeldLock[] DescribeClaims() => [.. ListHeldLocks(ClaimsOfNode.IsClaimLock)];

    /// <summary>Finds the holder of one lock.</summary>
    public KeyHolder Find(FindHolder request)
    {
        RemoveEmptyQueues();
        if (request.IsWanted)
            _wantedAt[request.Resource] = clock.GetTimestamp();
        LockQueue? queue = _queues.GetValueOrDefault(request.Resource);
        return new(
            queue is null ? null : Describe(request.Resource, queue)?.NodeId,
            IsInGracePeriod,
            _wantedAt.TryGetValue(request.Resource, out long at) && clock.GetElapsedTime(at) < timeToLive);
    }

    private IEnumerable<HeldLock> ListHeldLocks(Func<string, bool> isIncluded) => _queues
        .Where(queue => isIncluded(queue.Key)).Select(queue => Describe(queue.Key, queue.Value)).OfType<HeldLock>();

    private HeldLock? Describe(string resource, LockQueue queue) =>
        !IsInGracePeriod || queue.IsReclaimed ? queue.Describe(resource) : null;

    private LockQueue QueueOf(string resource)
    {
        if (_queues.TryGetValue(resource, out LockQueue? queue))
            return queue;

        RemoveEmptyQueues();
        return _queues[resource] = new LockQueue(timeToLive, clock, engine);
    }

    // Holders that crashed leave queues that nobody may ever ask for again, so remove them.
    private void RemoveEmptyQueues()
    {
        if (clock.GetElapsedTime(_cleanedAt) < timeToLive)
            return;
        _cleanedAt = clock.GetTimestamp();
        foreach ((string resource, LockQueue queue) in _queues)
        {
            if (queue.IsEmpty())
                _queues.Remove(resource);
        }

        foreach ((string resource, long at) in _wantedAt)
        {
            if (clock.GetElapsedTime(at) >= timeToLive)
                _wantedAt.Remove(resource);
        }
    }
}
