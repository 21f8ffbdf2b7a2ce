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
internal sealed class LockTable(TimeSpan timeToLive, long beganAt, TimeProvider clock, IWatchesLeader? engine = null)
{
    private readonly Dictionary<string, LockQueue> _queues = new(StringComparer.Ordinal);
    private readonly DepartedCallers _departed = new(timeToLive * 2, clock);
    private long _cleanedAt = clock.GetTimestamp();

    public bool IsInGracePeriod => GraceLeft > TimeSpan.Zero;

    private TimeSpan GraceLeft => timeToLive - clock.GetElapsedTime(beganAt);

    private IEnumerable<HeldLock> Held => _queues
        .Where(queue => !IsInGracePeriod || queue.Value.IsReclaimed)
        .Select(queue => queue.Value.Describe(queue.Key))
        .OfType<HeldLock>();

    /// <summary>Keeps the place of a caller in the queue of a lock, or gives it the last one.</summary>
    public LockQueue Enter(LockRequest request)
    {
        engine?.NoteLocks(timeToLive);
        LockQueue queue = QueueOf(request.Resource);
        if (!_departed.Contains(request.Holder))
            queue.Enter(request);
        return queue;
    }

    /// <summary>How long a caller has to wait if nobody releases; zero or less when it gets the lock.</summary>
    /// <returns>Null when the caller has no place in the queue any more.</returns>
    public TimeSpan? TimeUntilGrant(LockQueue queue, Guid holder) =>
        queue.TimeUntilFree(holder) is { } taken ? TimeSpan.FromTicks(long.Max(taken.Ticks, GraceLeft.Ticks)) : null;

    /// <summary>Gives a caller a lock that is free. Otherwise, the caller keeps no place in the queue.</summary>
    public bool TryTake(LockRequest request)
    {
        if (IsInGracePeriod)
            return false;

        LockQueue queue = Enter(request);
        if (TimeUntilGrant(queue, request.Holder) <= TimeSpan.Zero)
            return true;

        queue.Leave(request.Holder);
        return false;
    }

    /// <summary>Lets a holder keep its lock for another time to live.</summary>
    /// <returns>False when the caller does not hold the lock.</returns>
    public bool TryRenew(LockRequest request)
    {
        engine?.NoteLocks(timeToLive);
        if (IsInGracePeriod)
        {
            return request.Token != 0 && !_departed.Contains(request.Holder)
                && QueueOf(request.Resource).TryReclaim(request);
        }

        return _queues.TryGetValue(request.Resource, out LockQueue? queue) && queue.TryRenew(request.Holder);
    }

    /// <summary>Ends a lock, or a place in the queue for it.</summary>
    public void Release(LockRequest request)
    {
        _departed.Add(request.Holder);
        if (!_queues.TryGetValue(request.Resource, out LockQueue? queue))
            return;

        queue.Leave(request.Holder);
        if (queue.IsEmpty())
            _queues.Remove(request.Resource);
    }

    /// <summary>Lists the locks that the application holds, sorted by their names.</summary>
    public IReadOnlyList<HeldLock> Describe() =>
        [.. Held.Where(held => !HolderList.Includes(held)).OrderBy(held => held.Resource, StringComparer.Ordinal)];

    /// <summary>Lists the locks of keyed tasks.</summary>
    public HolderList DescribeKeys(long? knownDigest) => HolderList.Of(Held, IsInGracePeriod, knownDigest);

    private LockQueue QueueOf(string resource)
    {
        if (_queues.TryGetValue(resource, out LockQueue? queue))
            return queue;

        RemoveEmptyQueues();
        return _queues[resource] = new LockQueue(timeToLive, clock, engine);
    }

    // Holders that crashed leave queues that nobody may ever ask for again.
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
    }
}
