using Catga.Cluster.Engines;

namespace Catga.Dashboard;

/// <summary>Remembers the last changes of the leader, so that a page that is opened later shows them too.</summary>
internal sealed class LeaderHistory
{
    private const int MaxCount = 20;

    private readonly IClusterEngine? _engine;
    private readonly TimeProvider _clock;
    private readonly Lock _lock = new();
    private readonly List<LeaderChange> _changes = [];

    public LeaderHistory(TimeProvider clock, IClusterEngine? engine = null)
    {
        _engine = engine;
        _clock = clock;
        _ = engine?.OnChanged(Record); // The subscription ends with the engine.
        Record();
    }

    /// <summary>The changes, oldest first.</summary>
    public IReadOnlyList<LeaderChange> Changes
    {
        get
        {
            lock (_lock)
                return [.. _changes];
        }
    }

    private void Record()
    {
        lock (_lock)
        {
            if (_engine?.Status is not { } status)
                return;

            LeaderChange? last = _changes.LastOrDefault();
            bool isNews = status.LeaderNodeId is { } leader
                ? last?.Leader != leader || last.Term != status.Term
                : last?.Leader is not null;
            if (!isNews)
                return;

            if (_changes.Count == MaxCount)
                _changes.RemoveAt(0);
            _changes.Add(new LeaderChange(_clock.GetUtcNow(), status.LeaderNodeId, status.Term));
        }
    }
}
