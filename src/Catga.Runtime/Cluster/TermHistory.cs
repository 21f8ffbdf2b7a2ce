using System.Collections.Concurrent;

namespace Catga.Cluster;

/// <summary>Remembers the epochs that this process has stored as the leader, for work that outlasts its term.</summary>
internal sealed class TermHistory
{
    // Maps each epoch to the first one of its series. No other node has led during a series.
    private readonly ConcurrentDictionary<long, long> _series = new();

    /// <summary>Records an epoch before it is stored, because a commit can see it before its writer does.</summary>
    /// <param name="epoch">The new epoch.</param>
    /// <param name="previous">The epoch that it replaces; null if there is none.</param>
    public void Add(long epoch, long? previous) =>
        _series[epoch] = previous is { } own && _series.TryGetValue(own, out long first) ? first : epoch;

    /// <summary>Forgets an epoch that was not stored, because another node was faster.</summary>
    public void Remove(long epoch) => _series.TryRemove(epoch, out _);

    /// <summary>Whether both epochs belong to this process, and no other node has led between them.</summary>
    public bool AreConsecutive(long earlier, long later) =>
        _series.TryGetValue(earlier, out long first) && _series.TryGetValue(later, out long other) && first == other;
}
