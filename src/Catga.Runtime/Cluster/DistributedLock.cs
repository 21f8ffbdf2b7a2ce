using Catga.Background;

namespace Catga.Cluster;

/// <summary>An acquired distributed lock. Dispose it to release the lock.</summary>
/// <remarks>
/// The lock renews itself until it is disposed, and survives a leader change unless its own node was the one that lost
/// leadership. It measures time on this node's clock and expires earlier here than on the leader, so
/// <see cref="IsValid"/> becomes false before another caller can acquire the lock. A process can still pause between
/// that check and a write, so the resource should also compare the <see cref="FencingToken"/>, which is greater for
/// each later holder.
/// </remarks>
public sealed class DistributedLock : IAsyncDisposable
{
    private readonly TimeSpan _validity;
    private readonly TimeProvider _clock;
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _lostSource = new();
    private readonly ITimer _expiry;
    private long _renewedAt;
    private long _confirmedAt;
    private bool _isOver;
    private bool _isDisposed;
    private CancellationTokenRegistration _leadership;

    /// <summary>Begins to hold a lock that the leader has granted.</summary>
    /// <param name="resource">The name of the lock.</param>
    /// <param name="fencingToken">The token that the leader gave.</param>
    /// <param name="validity">How long the lock is held after each successful request.</param>
    /// <param name="askedAt">The clock's timestamp before the leader was asked.</param>
    /// <param name="grant">Releases this lock on the leader.</param>
    /// <param name="clock">The clock of this node.</param>
    /// <param name="timers">The same clock, with timers that end the lock in time.</param>
    internal DistributedLock(
        string resource,
        FencingToken fencingToken,
        TimeSpan validity,
        long askedAt,
        ILockGrant grant,
        TimeProvider clock,
        TimeProvider timers)
    {
        (Grant, _validity, _clock, _renewedAt, _confirmedAt) = (grant, validity, clock, askedAt, askedAt);
        Resource = resource;
        FencingToken = fencingToken;
        Lost = _lostSource.Token;
        _expiry = timers.CreateTimer(
            _ => Expire(timers is DedicatedTimers), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _expiry.Change(TimeLeft, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The name of the lock.</summary>
    public string Resource { get; }

    /// <summary>A number that is greater than that of every earlier holder, even after a leader change.</summary>
    public FencingToken FencingToken { get; }

    /// <summary>
    /// Canceled when the lock is lost before it is released. This does not depend on the thread pool.
    /// </summary>
    public CancellationToken Lost { get; }

    /// <summary>Whether the lock is currently held. Each read checks the clock instead of relying on a timer.</summary>
    public bool IsValid => TimeLeft > TimeSpan.Zero;

    internal ILockGrant Grant { get; }

    /// <summary>Whether the lock is held, and its renewal response is overdue.</summary>
    internal bool IsOverdue => TimeLeft is var left && left > TimeSpan.Zero && left < _validity * 0.7;

    // Reads and renewals are synchronized, so that a lock that was seen as expired never becomes valid again.
    private TimeSpan TimeLeft
    {
        get
        {
            lock (_lock)
            {
                TimeSpan left = _validity - _clock.GetElapsedTime(_renewedAt);
                return left > TimeSpan.Zero && !_isOver ? left : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Tries to acquire a lock that only the leader can hold. It is lost when leadership ends.</summary>
    /// <remarks>
    /// To acquire a lock on any node, use <see cref="IClusterCoordinator.Locks"/>. Both kinds exclude each other.
    /// </remarks>
    /// <param name="coordinator">The cluster.</param>
    /// <param name="resource">The resource to lock. Any name is allowed, and names are compared ordinally.</param>
    /// <param name="timeout">
    /// How long to wait for a lock that is already held: zero to try once, or <see cref="Timeout.InfiniteTimeSpan"/>.
    /// </param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The lock, which the caller must dispose; null if it did not become available in time, or if this node is not
    /// the leader. A follower does not wait, but a node without a leader waits for the election.
    /// </returns>
    public static async ValueTask<DistributedLock?> TryAcquireAsync(
        IClusterCoordinator coordinator,
        string resource,
        TimeSpan timeout,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        ArgumentException.ThrowIfNullOrEmpty(resource);
        cancellationToken.ThrowIfCancellationRequested();
        ClusterStatus status = coordinator.Status;
        if (status is { LeadershipTerm: null, LeaderEndpoint: not null })
        {
            (coordinator.Locks as IReportsLeaderLocks)?.ReportCallOnFollower(resource);
            return null;
        }

        CancellationToken lost = status.LeadershipTerm?.Lost ?? CancellationToken.None;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lost);
        DistributedLock? held;
        try
        {
            held = await coordinator.Locks.TryAcquireAsync(resource, timeout, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        if (held is null)
            return null;
        CancellationToken leadership = status.LeadershipTerm?.Lost ?? coordinator.LeadershipToken;
        if (!leadership.IsCancellationRequested)
        {
            held._leadership = leadership.UnsafeRegister(static held => ((DistributedLock)held!).Lose(), held);
            return held;
        }

        await held.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    /// <summary>Releases the lock. Disposing it again, or after it was lost, does nothing.</summary>
    /// <returns>A task that completes when the next caller can acquire the lock.</returns>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, value: true))
            return;

        _leadership.Unregister();
        bool wasValid;
        lock (_lock)
            (wasValid, _isOver) = (IsValid, _isOver || IsValid);
        if (!wasValid)
            Lose(onOwnThread: true);
        await _expiry.DisposeAsync().ConfigureAwait(false);
        if (wasValid)
            await Grant.ReleaseAsync().ConfigureAwait(false);
    }

    /// <summary>Records a renewal. An expired lock stays lost, even if a late response confirms it.</summary>
    /// <param name="askedAt">The clock's timestamp before the leader was asked.</param>
    internal void Extend(long askedAt)
    {
        lock (_lock)
        {
            if (IsValid)
                (_renewedAt, _confirmedAt) = (long.Max(_renewedAt, askedAt), long.Max(_confirmedAt, askedAt));
        }
    }

    /// <summary>Extends the lock because the leader is unresponsive, so it cannot grant it to others.</summary>
    /// <param name="askedAt">The clock's timestamp before that was confirmed.</param>
    /// <param name="renewedWithin">How long ago a leader may have last renewed the lock.</param>
    internal void ExtendDuringSilence(long askedAt, TimeSpan renewedWithin)
    {
        lock (_lock)
        {
            if (IsValid && _clock.GetElapsedTime(_confirmedAt) < renewedWithin)
                _renewedAt = long.Max(_renewedAt, askedAt);
        }
    }

    /// <summary>Marks the lock as lost, because the leader has rejected a renewal.</summary>
    internal void Lose() => Lose(onOwnThread: true);

    private void Expire(bool onOwnThread)
    {
        if (TimeLeft is { Ticks: > 0 } left)
            _expiry.Change(TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
        else
            Lose(onOwnThread);
    }

    // The callbacks of the token belong to the application, and must not delay the timers of other locks.
    private void Lose(bool onOwnThread)
    {
        lock (_lock)
        {
            if (_isOver)
                return;
            _isOver = true;
        }

        if (onOwnThread && !Grant.IsBatched)
            _ = DedicatedThread.RunAsync("catga lost lock", () => Grant.Lose(_lostSource));
        else
            Grant.Lose(_lostSource);
    }
}

/// <summary>Explains why a follower does not get the lock of <see cref="DistributedLock.TryAcquireAsync"/>.</summary>
internal interface IReportsLeaderLocks
{
    void ReportCallOnFollower(string resource);
}

/// <summary>Connects a <see cref="DistributedLock"/> to the cluster that has granted it.</summary>
internal interface ILockGrant
{
    /// <summary>Whether its owner releases the lock with many others, and registers only short callbacks.</summary>
    bool IsBatched => false;

    /// <summary>Tells the leader that the lock is free.</summary>
    ValueTask ReleaseAsync();

    /// <summary>Cancels the token of a lock that is lost, and reports the loss.</summary>
    void Lose(CancellationTokenSource lost);
}
