using System.Collections.Concurrent;

namespace Catga;

/// <summary>Remembers which warnings were logged, so that each is logged once.</summary>
/// <param name="capacity">Limits the memory if keys can come from other processes. Later warnings are dropped.</param>
internal sealed class WarningDeduplicator(int capacity = int.MaxValue)
{
    private readonly ConcurrentDictionary<object, bool> _loggedKeys = new(concurrencyLevel: 1, capacity: 0);
    private int _count;

    /// <summary>Returns true for the first call with a key. An owner with only one warning omits the key.</summary>
    internal bool IsNew(object? key = null) => Volatile.Read(ref _count) < capacity
        && !_loggedKeys.ContainsKey(key ??= "") && _loggedKeys.TryAdd(key, value: true)
        && Interlocked.Increment(ref _count) <= capacity;
}
