namespace Catga.Outbox;

/// <summary>
/// Fetches the messages behind a backlog, while that fills the queue of the relay. <paramref name="token"/> is the
/// relay's fencing token. The clock measures real time, because a test that stops the clock must get its messages too.
/// </summary>
internal sealed class RelayLookAhead(
    IFairOutbox store, RelayQueue queue, FencingToken token, OutboxRelayOptions options, TimeProvider clock)
{
    /// <summary>A pass can fetch another backlog, so it fills only this fraction of the free capacity.</summary>
    private const int CapacityDivisor = 8;

    /// <summary>A pass can scan the whole backlog, so a short delay lasts as long as this many passes.</summary>
    private const int DelayFactor = 3;

    private static readonly TimeSpan MinDelay = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan DefaultDelay = TimeSpan.FromSeconds(1);

    private long _delayStart = clock.GetTimestamp();
    private TimeSpan _delay = DefaultDelay;
    private Task _waitTask = Task.CompletedTask;

    internal bool IsDue => clock.GetElapsedTime(_delayStart) >= _delay;

    /// <summary>Restarts the full delay when there is no backlog, so that a brief backlog needs no pass.</summary>
    internal void MarkIdle() => (_delayStart, _delay) = (clock.GetTimestamp(), DefaultDelay);

    internal Task WaitAsync(CancellationToken cancellationToken)
    {
        // Timers count whole milliseconds, so round up.
        double rest = Math.Ceiling(double.Max((_delay - clock.GetElapsedTime(_delayStart)).TotalMilliseconds, 0));
        return _waitTask.IsCompleted
            ? _waitTask = Task.Delay(TimeSpan.FromMilliseconds(rest), clock, cancellationToken)
            : _waitTask;
    }

    /// <summary>Adds the next messages of unsaturated keys and lanes, and schedules the next pass.</summary>
    /// <returns>The store's error, or null.</returns>
    internal async ValueTask<CatgaError?> FetchAsync(CancellationToken cancellationToken)
    {
        long start = clock.GetTimestamp();
        int added = 0;
        if (((2 * options.BatchSize) - queue.Count) / CapacityDivisor is > 0 and var room
            && queue.Bytes < 2 * MemoryBudget.OfReader)
        {
            // The claim also returns the already queued messages whose keys and lanes are not saturated.
            (SaturatedKeys saturated, int others) = queue.FindSaturated();
            CatgaResult<IReadOnlyList<OutboxMessage>> claimed =
                await store.ClaimOthersAsync(token, saturated, others + room, cancellationToken).ConfigureAwait(false);
            if (!claimed.TryGetValue(out IReadOnlyList<OutboxMessage>? messages, out CatgaError? error))
                return error;
            added = queue.Add(messages);
        }

        long elapsed = clock.GetElapsedTime(start).Ticks;
        long wanted = long.Max(added > 0 ? MinDelay.Ticks : _delay.Ticks * 2, elapsed * DelayFactor);
        _delay = TimeSpan.FromTicks(long.Max(long.Min(wanted, DefaultDelay.Ticks), elapsed));
        _delayStart = clock.GetTimestamp();
        _waitTask = Task.CompletedTask;
        return null;
    }
}
