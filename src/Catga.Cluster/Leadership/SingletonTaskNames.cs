using System.Collections.Concurrent;

namespace Catga.Cluster.Leadership;

/// <summary>The application's singleton tasks in this process.</summary>
internal sealed class SingletonTaskNames
{
    private readonly ConcurrentQueue<string> _all = new();
    private volatile string[] _missingOnLeader = [];

    public string[] All => [.. _all.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Those that the leader does not have, so that no node runs them.</summary>
    public string[] MissingOnLeader
    {
        get => _missingOnLeader;
        set => _missingOnLeader = value;
    }

    public void Add(string name) => _all.Enqueue(name);
}
