using System.Collections.Concurrent;

namespace Catga.Jobs;

/// <summary>Wakes the loops of this process when there may be something to do.</summary>
internal sealed class JobSignals
{
    private readonly ConcurrentDictionary<string, JobSignal> _queues = new(StringComparer.Ordinal);

    /// <summary>Returns the signal of a queue, or of the scheduler if the name is empty.</summary>
    internal JobSignal Of(string queue) => _queues.GetOrAdd(queue, static _ => new());

    /// <summary>Signals the loop of a queue to poll the store, if this process runs that loop.</summary>
    internal void Wake(string queue) => _queues.GetValueOrDefault(queue)?.SetStoreChanged();

    /// <summary>Returns the free slot of a queue's loop; null if this process has none at the moment.</summary>
    internal IFreeSlot? FindFreeSlot(string queue) => _queues.GetValueOrDefault(queue)?.FreeSlot;

    internal void WakeAll()
    {
        foreach (JobSignal signal in _queues.Values)
            signal.SetStoreChanged();
    }
}

/// <summary>Wakes one loop.</summary>
internal sealed class JobSignal
{
    private int _isStoreChanged;

    internal ChangeSignal Changed { get; } = new();

    /// <summary>The slot that the loop offers to the next new run, if any.</summary>
    internal IFreeSlot? FreeSlot { get; set; }

    /// <summary>Wakes the loop, and signals it to poll the store.</summary>
    internal void SetStoreChanged()
    {
        Volatile.Write(ref _isStoreChanged, 1);
        Changed.Fire();
    }

    /// <summary>Returns whether the store was changed since the last call.</summary>
    internal bool TakeStoreChanged() => Interlocked.Exchange(ref _isStoreChanged, 0) == 1;
}
