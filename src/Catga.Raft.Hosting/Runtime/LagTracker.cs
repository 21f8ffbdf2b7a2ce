namespace Catga.Raft.Hosting.Runtime;

/// <summary>Notices that a follower keeps lacking entries which its leader has committed.</summary>
internal sealed class LagTracker(NodeServices services)
{
    // Under load, a follower is often a little behind for a moment.
    private static readonly TimeSpan Threshold = TimeSpan.FromSeconds(5);

    private LogIndex _leaderCommit;
    private Ping? _lastPing;
    private TimeSpan? _behindSince;

    /// <summary>The number of missing entries if the node has been behind for a long time; otherwise zero.</summary>
    public long EntriesBehind { get; private set; }

    public void OnPing(Ping ping) => _lastPing = ping;

    /// <summary>Records the commit index in a message from the leader, after the node has handled it.</summary>
    public void OnLeaderHeard(AppendEntries append, LogIndex last)
    {
        // If a later ping has passed the message, it waited behind data, and its commit index is out of date.
        bool isLate = _lastPing is not null && append.Term == _lastPing.Term && append.Round < _lastPing.Round;
        _leaderCommit = append.CommitIndex;
        _behindSince = isLate || _leaderCommit > last ? _behindSince ?? services.Now : null;
    }

    public void Update(RaftStatus status)
    {
        if (status.Role == RaftRole.Leader || (status.Leader is null && EntriesBehind == 0))
            _behindSince = null;

        long before = EntriesBehind;
        EntriesBehind = _behindSince is { } since && services.Now - since >= Threshold
            ? Math.Max(1, _leaderCommit.Value - status.LastIndex.Value)
            : 0;
        if (before == 0 && EntriesBehind > 0)
            HostLog.IsLagging(services.Logger, EntriesBehind, Threshold);
        else if (before > 0 && EntriesBehind == 0)
            HostLog.HasCaughtUp(services.Logger);
    }
}
