namespace Catga.Cluster;

/// <summary>A lock that is held. Dispose it to release it.</summary>
/// <remarks>
/// The lock renews itself until it is disposed. It counts its time on the clock of this node, and less of it than the
/// leader does, so <see cref="IsValid"/> is false before another caller can get the lock. A process can still be paused
/// between that check and a write. Therefore the resource should also compare the <see cref="FencingToken"/>: a later
/// holder has a greater one.
/// </remarks>
public sealed class DistributedLock : IAsyncDisposable
{
    private readonly Func<CancellationToken, ValueTask<CatgaResult<bool>>> _renew;
    private readonly Func<ValueTask> _release;
    private readonly TimeSpan _timeToRely;
    private readonly TimeProvider _clock;
    private readonly CancellationTokenSource _lost;
    private readonly CancellationTokenSource _released = new();
    private readonly Task _renewing;
    private long _renewedAt;
    private volatile bool _isOver;

    /// <summary>Begins to hold a lock that the leader has granted.</summary>
    /// <param name="resource">The name of the lock.</param>
    /// <param name="fencingToken">The token that the leader gave.</param>
    /// <param name="timeToRely">How long the lock is held after each successful request.</param>
    /// <param name="askedAt">The clock's timestamp before the leader was asked.</param>
    /// <param name="renew">Asks the leader whether the lock is still held, and lets it last longer.</param>
    /// <param name="release">Tells the leader that the lock is free.</param>
    /// <param name="clock">The clock of this node.</param>
    internal DistributedLock(
        string resource,
        FencingToken fencingToken,
        TimeSpan timeToRely,
        long askedAt,
        Func<CancellationToken, ValueTask<CatgaResult<bool>>> renew,
        Func<ValueTask> release,
        TimeProvider clock)
    {
        _renew = renew;
        _release = release;
        _timeToRely = timeToRely;
        _clock = clock;
        _renewedAt = askedAt;
        _lost = new CancellationTokenSource(TimeLeft, clock);
        Resource = resource;
        FencingToken = fencingToken;
        Lost = _lost.Token;
        _renewing = RenewAsync(_released.Token);
    }

    /// <summary>The name of the lock.</summary>
    public string Resource { get; }

    /// <summary>A number that is greater than those of all earlier holders, also after a change of leader.</summary>
    public FencingToken FencingToken { get; }

    /// <summary>Cancelled when the lock is lost without having been released.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Whether the lock is held now. Each read compares the clock, so no timer has to fire first.</summary>
    public bool IsValid => !_isOver && TimeLeft > TimeSpan.Zero;

    private TimeSpan TimeLeft
    {
        get
        {
            TimeSpan left = _timeToRely - _clock.GetElapsedTime(Volatile.Read(ref _renewedAt));
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>Tries to get a lock, on any node of the cluster.</summary>
    /// <param name="coordinator">The cluster.</param>
    /// <param name="resource">What is locked: any name, compared ordinally.</param>
    /// <param name="timeout">How long to wait while the lock is taken; zero to try once.</param>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits.</param>
    /// <returns>The lock, which the caller disposes; null when it did not become free in time.</returns>
    public static ValueTask<DistributedLock?> TryAcquireAsync(
        IClusterCoordinator coordinator,
        string resource,
        TimeSpan timeout,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        return coordinator.Locks.TryAcquireAsync(resource, timeout, cancellationToken);
    }

    /// <summary>Releases the lock. Disposing it again, or after it was lost, does nothing.</summary>
    /// <returns>A task that completes when the next caller can get the lock.</returns>
    public async ValueTask DisposeAsync()
    {
        if (_released.IsCancellationRequested)
            return;

        bool wasValid = IsValid;
        _isOver = true;
        await _released.CancelAsync().ConfigureAwait(false);
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (wasValid)
            await _release().ConfigureAwait(false);
        _lost.Dispose();
        _released.Dispose();
    }

    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        while (IsValid)
        {
            // A lock that was granted after a long wait is renewed at once.
            TimeSpan pause = TimeLeft - (_timeToRely * 2 / 3);
            if (pause > TimeSpan.Zero)
                await Task.Delay(pause, _clock, cancellationToken).ConfigureAwait(false);
            long askedAt = _clock.GetTimestamp();
            CatgaResult<bool> renewed = await _renew(cancellationToken).ConfigureAwait(false);
            if (!renewed.TryGetValue(out bool isHeld, out _))
            {
                // The leader may answer again before the time is over.
                await Task.Delay(_timeToRely / 10, _clock, cancellationToken).ConfigureAwait(false);
            }
            else if (isHeld && IsValid)
            {
                Volatile.Write(ref _renewedAt, askedAt);
                _lost.CancelAfter(TimeLeft);
            }
            else
            {
                _isOver = true;
                await _lost.CancelAsync().ConfigureAwait(false);
            }
        }
    }
}
