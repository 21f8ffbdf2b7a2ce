using System.Collections.Concurrent;

namespace Catga.Cluster.Database.Leases;

/// <summary>Remembers how the terms of this process began and ended, for work that outlasts them.</summary>
internal sealed class TermHistory
{
    // Maps each term to the first term of its series. No other node has led during a series.
    private readonly ConcurrentDictionary<long, long> _series = new();
    private readonly ConcurrentDictionary<long, bool> _releasedTerms = new();

    /// <summary>Records a term before it is stored, because a commit can see it before the engine does.</summary>
    /// <param name="term">The new term.</param>
    /// <param name="previous">The term that it replaces; null if there is none.</param>
    public void Add(long term, long? previous) =>
        _series[term] = previous is { } own && _series.TryGetValue(own, out long first) ? first : term;

    /// <summary>Forgets a term that was not stored, because another node was faster.</summary>
    public void Remove(long term) => _series.TryRemove(term, out _);

    public void Release(long term) => _releasedTerms[term] = true;

    /// <summary>Whether this node has given up a term while it still led.</summary>
    public bool IsReleased(long term) => _releasedTerms.ContainsKey(term);

    /// <summary>Whether both terms belong to this process, and no other node has led between them.</summary>
    public bool AreConsecutive(long earlier, long later) =>
        _series.TryGetValue(earlier, out long first) && _series.TryGetValue(later, out long other) && first == other;
}
