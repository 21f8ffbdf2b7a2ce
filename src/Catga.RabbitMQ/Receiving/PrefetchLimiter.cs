namespace Catga.RabbitMQ.Receiving;

/// <summary>Limits the prefetch count of a queue, so that each message is acknowledged in time.</summary>
/// <remarks>The broker's timeout runs from delivery, even while a message waits for its key or a slot.</remarks>
/// <param name="brokerTimeout">How long the broker waits for an acknowledgement.</param>
/// <param name="handlerTimeout">How long the handlers of a message can take.</param>
/// <param name="maxPrefetch">The prefetch count while the handlers are fast.</param>
internal sealed class PrefetchLimiter(TimeSpan brokerTimeout, TimeSpan handlerTimeout, int maxPrefetch)
{
    private readonly Lock _lock = new();
    private readonly int _maxPrefetch = maxPrefetch;
    private long _brokerTicks = brokerTimeout.Ticks;
    private int _quickInARow;

    internal int Prefetch { get; private set; } = maxPrefetch;

    /// <summary>How long the broker waits for an acknowledgement.</summary>
    internal TimeSpan Timeout => TimeSpan.FromTicks(Interlocked.Read(ref _brokerTicks));

    /// <summary>How long a message can stay in this process: 28 of 30 minutes.</summary>
    internal TimeSpan MaxHoldTime => TimeSpan.FromTicks(Timeout.Ticks / 15 * 14);

    /// <summary>How long a message can wait and still leave its handlers enough time.</summary>
    internal TimeSpan MaxWait => TimeSpan.FromTicks(
        long.Max((MaxHoldTime - handlerTimeout).Ticks, MaxHoldTime.Ticks / 10));

    /// <summary>How much time is left for the handlers of a message that has already waited.</summary>
    internal TimeSpan TimeoutAfter(TimeSpan age) => TimeSpan.FromTicks(
        long.Min(handlerTimeout.Ticks, long.Max((MaxHoldTime - age).Ticks, TimeSpan.TicksPerMillisecond)));

    /// <summary>Whether a message should be requeued. With a prefetch of one, it would only wait again.</summary>
    internal bool IsLate(TimeSpan age) => age > (Prefetch > 1 ? MaxWait : MaxHoldTime * 0.9);

    /// <summary>Adopts the timeout that the broker reported when it closed a channel.</summary>
    internal void Learn(TimeSpan timeout) => Interlocked.Exchange(ref _brokerTicks, timeout.Ticks);

    /// <summary>Reduces the prefetch count to the running messages, so that none is requeued a second time.</summary>
    internal void Reduce(int running)
    {
        lock (_lock)
        {
            Prefetch = int.Clamp(running, 1, int.Max(Prefetch / 2, 1));
            _quickInARow = 0;
        }
    }

    /// <summary>Reduces the prefetch count, so that messages of this size fill half of a reader's budget.</summary>
    internal void Fit(int bytes)
    {
        lock (_lock)
        {
            Prefetch = int.Clamp(CountFitting(bytes), 1, int.Max(Prefetch / 2, 1));
            _quickInARow = 0;
        }
    }

    /// <summary>Counts a message as done.</summary>
    /// <param name="stay">The time since its delivery.</param>
    /// <param name="isRedelivered">
    /// Whether it was requeued before. A quorum queue puts requeued messages behind those that were requeued earlier,
    /// so no channel may close while there can be such messages.
    /// </param>
    /// <param name="bytes">The size of its body.</param>
    /// <returns>Whether <see cref="Prefetch"/> has risen, because many messages were quick and small.</returns>
    internal bool Complete(TimeSpan stay, bool isRedelivered, int bytes = 0)
    {
        if (Prefetch == _maxPrefetch)
            return false;

        lock (_lock)
        {
            bool mayRise = stay < MaxWait / 4 && !isRedelivered && CountFitting(bytes) >= 2 * Prefetch;
            _quickInARow = mayRise ? _quickInARow + 1 : 0;
            if (_quickInARow < 4 * Prefetch)
                return false;

            Prefetch = int.Min(Prefetch * 2, _maxPrefetch);
            _quickInARow = 0;
            return true;
        }
    }

    private static int CountFitting(int bytes) => (int)(MemoryBudget.OfReader / 2 / int.Max(bytes, 1));
}
