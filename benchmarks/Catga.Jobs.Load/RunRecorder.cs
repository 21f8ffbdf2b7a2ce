using System.Collections.Concurrent;

namespace Catga.Jobs.Load;

/// <summary>Records when jobs run.</summary>
internal sealed class RunRecorder
{
    private readonly ConcurrentDictionary<string, DateTimeOffset> _begun = new(StringComparer.Ordinal);
    private int _count;

    /// <summary>How many jobs have run more than once.</summary>
    public int Repeated => Volatile.Read(ref _count) - _begun.Count;

    public void Note(string id)
    {
        _begun.TryAdd(id, TimeProvider.System.GetUtcNow());
        Interlocked.Increment(ref _count);
    }

    /// <summary>Waits until many jobs have run that were due at the same time, and forgets them.</summary>
    /// <param name="count">How many jobs there are.</param>
    /// <param name="due">When they were due.</param>
    /// <param name="limit">How long to wait for them after that time.</param>
    /// <returns>The delay of the first one, the time until the last one had begun, and how many have run.</returns>
    public async Task<(TimeSpan First, TimeSpan Last, int Count)> TakeAsync(
        int count, DateTimeOffset due, TimeSpan limit)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        while (_begun.Count < count && TimeProvider.System.GetUtcNow() < due + limit)
            await timer.WaitForNextTickAsync();
        DateTimeOffset[] begun = [.. _begun.Values];
        if (begun.Length == 0)
            return (limit, limit, 0);

        (TimeSpan, TimeSpan, int) times = (begun.Min() - due, begun.Max() - due, begun.Length);
        _begun.Clear();
        Volatile.Write(ref _count, 0);
        return times;
    }
}
