using Catga.Background;

namespace Catga.Cluster.Engines;

/// <summary>The leadership of this node, for as long as the others have confirmed it.</summary>
/// <remarks>In a paused process, a timer would end the lease too late, so each read checks the clock.</remarks>
/// <param name="term">The term in which this node was elected.</param>
/// <param name="now">The clock.</param>
/// <param name="until">When the lease runs out, unless it is renewed.</param>
internal sealed class Lease(long term, Func<TimeSpan> now, TimeSpan until) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _lostSource = new();
    private TimeSpan _expiresAt = until;
    private bool _isOver;
    private ITimer? _expiry;

    /// <summary>The leadership; null once the lease has expired, and forever after that.</summary>
    public EngineLeadership? Leadership => Holds(null) ? new EngineLeadership(term, _lostSource.Token) : null;

    /// <summary>How much time is left; never less than zero.</summary>
    public TimeSpan Remaining => TimeSpan.FromTicks(long.Max(0, (_expiresAt - now()).Ticks));

    /// <summary>Extends the lease.</summary>
    /// <returns>False if the lease has already expired, which ends the leadership.</returns>
    public bool TryRenew(TimeSpan until) => Holds(until);

    /// <summary>Cancels the work of the leader when the lease runs out, even if the engine is stuck then.</summary>
    public void EndInTime(DedicatedTimers timers)
    {
        _expiry = timers.CreateTimer(_ => Expire(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Expire();
    }

    /// <summary>Ends the lease, and cancels the work of the leader.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
            _isOver = true;
        _expiry?.Dispose();
        await (_expiry is null ? _lostSource.CancelAsync() : CancelOnOwnThreadAsync()).ConfigureAwait(false);
    }

    private void Expire()
    {
        if (Holds(null))
            _expiry!.Change(Remaining, Timeout.InfiniteTimeSpan);
        else
            _ = CancelOnOwnThreadAsync();
    }

    private Task CancelOnOwnThreadAsync() => DedicatedThread.RunAsync("catga lost leadership", _lostSource.Cancel);

    // Reads and renewals share a lock, so a lease that one caller saw as expired can never become valid again.
    private bool Holds(TimeSpan? renewedUntil)
    {
        lock (_lock)
        {
            _isOver |= now() >= _expiresAt;
            if (!_isOver && renewedUntil is { } until)
                _expiresAt = until;
            return !_isOver;
        }
    }
}
