using System.Diagnostics.Metrics;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>Records a node's metrics while there is a listener. Must be called on the event loop, except for
/// <see cref="LogBytes"/>.</summary>
/// <remarks>Each node has its own meter, because a process can run several nodes.</remarks>
internal sealed class NodeMetrics : IDisposable
{
    private readonly Meter _meter = new(RaftTelemetry.MeterName);
    private readonly Counter<long> _elections;
    private readonly Counter<long> _lateHeartbeats;
    private readonly Histogram<double> _responseTime;
    private readonly KeyValuePair<string, object?> _node;
    private readonly TimeSpan _heartbeatInterval;
    private readonly TimeProvider _clock;
    private readonly Dictionary<MemberId, (long Round, long SentAt)> _unansweredRounds = [];
    private (MemberId Leader, Term Term, long At)? _lastLeaderContact;
    private Term _lastElection;
    private long _logBytes;

    public NodeMetrics(NodeId node, TimeSpan heartbeatInterval, TimeProvider clock)
    {
        _node = new(RaftTelemetry.Node, node.Value);
        _heartbeatInterval = heartbeatInterval;
        _clock = clock;
        _elections = _meter.CreateCounter<long>(
            RaftTelemetry.Elections, "{election}", "Elections that this node has started.");
        _lateHeartbeats = _meter.CreateCounter<long>(
            RaftTelemetry.LateHeartbeats, "{heartbeat}", "Messages from the leader that arrived late.");
        _responseTime = _meter.CreateHistogram<double>(
            RaftTelemetry.ResponseTime, "s", "The time until a member replies to the leader.", tags: null,
            new InstrumentAdvice<double>
            {
                HistogramBucketBoundaries =
                    [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
            });
        _meter.CreateObservableGauge(
            RaftTelemetry.LogSize,
            () => new Measurement<long>(LogBytes, _node),
            "By",
            "The size of the log since the last snapshot.");
    }

    /// <summary>The size of the log since the last snapshot. Can be used on any thread.</summary>
    public long LogBytes
    {
        get => Volatile.Read(ref _logBytes);
        set => Volatile.Write(ref _logBytes, value);
    }

    /// <summary>Counts an election when the node has campaigned in a new term.</summary>
    public void RoleMayHaveChanged(RaftStatus status)
    {
        if (status.Role is not (RaftRole.Candidate or RaftRole.Leader) || status.Term <= _lastElection)
            return;

        _lastElection = status.Term;
        _unansweredRounds.Clear(); // A new leader numbers its rounds from the start.
        _elections.Add(1, _node);
    }

    public void RecordSent(MemberId to, RaftMessage message)
    {
        // One message at a time is measured for each member.
        if (_responseTime.Enabled && message is AppendEntries { Round: var round })
            _unansweredRounds.TryAdd(to, (round, _clock.GetTimestamp()));
    }

    public void RecordReceived(MemberId from, RaftMessage message)
    {
        if (message is LeaderReply { Round: var round }
            && _unansweredRounds.TryGetValue(from, out (long Round, long SentAt) sent) && round >= sent.Round)
        {
            _unansweredRounds.Remove(from);
            _responseTime.Record(
                _clock.GetElapsedTime(sent.SentAt).TotalSeconds, _node, new(RaftTelemetry.Member, from.Node.Value));
        }

        if (message is AppendEntries or SnapshotChunk or Ping)
            HeardLeader(from, message.Term);
    }

    public void Dispose() => _meter.Dispose();

    private void HeardLeader(MemberId leader, Term term)
    {
        if (!_lateHeartbeats.Enabled)
        {
            _lastLeaderContact = null;
            return;
        }

        long now = _clock.GetTimestamp();
        if (_lastLeaderContact is { } last && (last.Leader, last.Term) == (leader, term)
            && _clock.GetElapsedTime(last.At, now) > 2 * _heartbeatInterval)
        {
            _lateHeartbeats.Add(1, _node);
        }

        _lastLeaderContact = (leader, term, now);
    }
}
