using Catga.Background;

namespace Catga.Cluster;

/// <summary>A lock that the leader has granted, for as long as its renewals arrive in time.</summary>
/// <remarks>It measures time on this node's clock, and expires earlier here than on the leader.</remarks>
internal sealed class LockLease : IAsyncDisposable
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
    internal LockLease(
        string resource,
        FencingToken fencingToken,
        TimeSpan validity,
        long askedAt,
        ILockGrant grant,
        TimeProvider clock,
        TimeProvider timers)
    {
        Grant = grant;
        _validity = validity;
        _clock = clock;
        _renewedAt = askedAt;
        _confirmedAt = askedAt;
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

    /// <summary>Makes the lock end with a leadership, unless the node hands that over because it stops.</summary>
    /// <remarks>The holder can then finish its work, and the next leader renews the lock meanwhile.</remarks>
    internal void EndWith(LeadershipTerm term)
    {
        _leadership.Unregister();
        _leadership = term.Lost.UnsafeRegister(
            _ =>
            {
                if (!term.EndsForShutdown)
                    Lose();
            },
            state: null);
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

/// <summary>Connects a <see cref="LockLease"/> to the cluster that has granted it.</summary>
internal interface ILockGrant
{
    /// <summary>Whether its owner releases the lock with many others, and registers only short callbacks.</summary>
    bool IsBatched => false;

    /// <summary>Tells the leader that the lock is free.</summary>
    ValueTask ReleaseAsync();

    /// <summary>Cancels the token of a lock that is lost, and reports the loss.</summary>
    void Lose(CancellationTokenSource lost);
}
