using Catga.Background;
using Catga.Messaging;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The limits of one queue in this process. They are kept across reconnects.</summary>
internal sealed class ConsumedQueue : IDisposable
{
    // A quorum queue rejects a higher value.
    private const int MaxPrefetch = 2_000;

    private readonly SemaphoreSlim _slots;
    private readonly SemaphoreSlim? _sharedSlots;
    private readonly int _limit;

    /// <summary>
    /// Applies the options of a queue. All queues without their own concurrency limit use
    /// <paramref name="sharedSlots"/>.
    /// </summary>
    internal ConsumedQueue(string queue, RabbitMqOptions options, SemaphoreSlim sharedSlots)
    {
        RabbitMqQueueOptions? own = options.Queues.GetValueOrDefault(queue);
        Queue = queue;
        Attempts = AttemptPolicy.Of(own?.RetryDelays ?? options.RetryDelays);
        _limit = own?.MaxParallelMessages ?? options.MaxParallelMessages;
        _slots = new(_limit);
        _sharedSlots = own?.MaxParallelMessages is null ? sharedSlots : null;

        // The messages that wait behind a failed one with the same key must leave room for the others.
        Prefetch = new(
            options.AcknowledgementTimeout,
            own?.HandlerTimeout ?? options.HandlerTimeout,
            maxPrefetch: int.Min(_limit * (options.KeepsOrder ? 16 : 4), MaxPrefetch));
    }

    internal string Queue { get; }

    /// <summary>The messages that are bound to the queue.</summary>
    internal required IReadOnlyCollection<IncomingMessage> Messages { get; init; }

    internal required KeyedAsyncLock<string> Order { get; init; }

    /// <summary>The policy for retries. It has no jitter, because each delay has a queue on the broker.</summary>
    internal AttemptPolicy Attempts { get; }

    internal PrefetchLimiter Prefetch { get; }

    internal int Limit => _limit;

    /// <summary>How many messages hold a concurrency slot.</summary>
    internal int RunningCount => _limit - _slots.CurrentCount;

    /// <summary>Waits for a slot. Two semaphores keep a backlog in one queue from blocking the others.</summary>
    internal async Task EnterAsync(CancellationToken cancellationToken)
    {
        await _slots.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await (_sharedSlots?.WaitAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        catch
        {
            _ = _slots.Release();
            throw;
        }
    }

    internal void Leave()
    {
        _ = _sharedSlots?.Release();
        _ = _slots.Release();
    }

    /// <summary>Waits for the handlers that are running. No others begin.</summary>
    internal async Task CompleteAsync()
    {
        for (int place = 0; place < _limit; place++)
            await _slots.WaitAsync().ConfigureAwait(false);
    }

    public void Dispose() => _slots.Dispose();
}
