using Catga.Cluster.Engines;
using Catga.Cluster.Telemetry;

namespace Catga.Cluster.Leadership;

/// <summary>Notices when this node learns of a new leader, and counts how often that happens.</summary>
#pragma warning disable CA1001 // A source of tokens without a timer holds nothing that has to be released.
internal sealed class LeaderChanges
#pragma warning restore CA1001
{
    private (string Leader, long Term)? _lastLeader;
    private bool _hasKnownLeader;
    private volatile CancellationTokenSource _nextChange = new();

    /// <summary>Whether the node has known a leader since it started.</summary>
    internal bool HasKnownLeader => Volatile.Read(ref _hasKnownLeader);

    /// <summary>Cancelled at the next change. Get it before you look at the status, or you can miss a change.</summary>
    internal CancellationToken NextChangeToken => _nextChange.Token;

    /// <summary>Counts a leader change, unless the previous status had the same leader and term.</summary>
    internal void OnStatusChanged(EngineStatus status)
    {
        if (status.LeaderNodeId is not { } leader || _lastLeader == (leader, status.Term))
            return;
        _lastLeader = (leader, status.Term);
        Volatile.Write(ref _hasKnownLeader, true);
        ClusterInstruments.LeaderChanges.Add(
            1, new KeyValuePair<string, object?>(ClusterTelemetry.Node, status.NodeId));

        // The waiting callers must not continue on this thread, because it holds a lock.
        _ = Interlocked.Exchange(ref _nextChange, new()).CancelAsync();
    }
}
