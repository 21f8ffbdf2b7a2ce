using System.Diagnostics.CodeAnalysis;
using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Membership;

namespace Catga.Testing.Engines;

/// <summary>A node that leads when a test says so. It has no disk, no connections and no timers.</summary>
[SuppressMessage(
    "Design", "CA1001", Justification = "The sources have no timers, so there is nothing to release.")]
internal sealed class FakeNode : IRaftHost, IAppendsNoOps
{
    private readonly SharedLog _log;
    private readonly Lock _lock = new();
    private readonly List<Action<RaftLeadership?>> _leadershipChanged = [];
    private readonly List<Action<RaftHostStatus>> _statusChanged = [];
    private readonly CancellationTokenSource _death = new();
    private CancellationTokenSource? _leadershipSource;

    public FakeNode(SharedLog log, string endpoint)
    {
        _log = log;
        Endpoint = new Uri(endpoint);
        Name = new NodeId(Endpoint.Authority);
        log.Join(this);
    }

    public NodeId Name { get; }

    public Uri Endpoint { get; }

    /// <summary>The state of the application on this node; null if it has none, or before it has started.</summary>
    public IReplicatedState? State { get; private set; }

    /// <summary>The number of entries that the state has.</summary>
    public int AppliedCount { get; set; }

    /// <summary>False after the process of the node has died.</summary>
    public bool IsRunning => !_death.IsCancellationRequested;

    /// <summary>Cancelled when the process of the node dies.</summary>
    public CancellationToken Death => _death.Token;

    public RaftLeadership? Leadership { get; private set; }

    public RaftHostStatus Status
    {
        get
        {
            FakeNode? leader = IsRunning ? _log.Leader : null;
            LogIndex last = _log.LastIndex;
            return new RaftHostStatus
            {
                Node = Name,
                Endpoint = Endpoint,
                Phase = ClusterPhase.Member,
                Cluster = null,
                Raft = new RaftStatus
                {
                    Self = MemberId,
                    Role = leader == this ? RaftRole.Leader : RaftRole.Follower,
                    Term = _log.Term,
                    Leader = leader?.MemberId,
                    LeaseUntil = null,
                    LastIndex = last,
                    PersistedIndex = last,
                    CommitIndex = last,
                    Configuration = ClusterConfiguration.Empty,
                },
                LeaderEndpoint = leader?.Endpoint,
                AppliedIndex = last,
                Members = [.. _log.Nodes.Select(DescribeMember)],
            };
        }
    }

    private MemberId MemberId => new(Name, new Incarnation(1));

    /// <summary>Gives the node the state of its application, which then gets all entries.</summary>
    public FakeNode WithState(IReplicatedState? state)
    {
        State = state;
        _log.CatchUp(this);
        return this;
    }

    public void Die() => _death.Cancel();

    public void BeginLeadership(Term term)
    {
        _leadershipSource = new CancellationTokenSource();
        Leadership = new RaftLeadership(term, _leadershipSource.Token);
    }

    public void EndLeadership()
    {
        Leadership = null;
        _leadershipSource?.Cancel();
    }

    /// <summary>Tells the application that the status has changed.</summary>
    public void Announce()
    {
        Action<RaftHostStatus>[] status;
        Action<RaftLeadership?>[] leadership;
        lock (_lock)
            (status, leadership) = ([.. _statusChanged], [.. _leadershipChanged]);
        foreach (Action<RaftHostStatus> changed in status)
            changed(Status);
        foreach (Action<RaftLeadership?> changed in leadership)
            changed(Leadership);
    }

    public IDisposable OnLeadershipChanged(Action<RaftLeadership?> changed) => Subscribe(_leadershipChanged, changed);

    public IDisposable OnStatusChanged(Action<RaftHostStatus> changed) => Subscribe(_statusChanged, changed);

    public ValueTask<ProposalOutcome> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new(_log.Append(this, command));
    }

    public ValueTask<ProposalOutcome> ProposeNoOpAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new(_log.Append(this, command: null));
    }

    public ValueTask<Refusal?> AwaitReadIndexAsync(CancellationToken cancellationToken) =>
        new(IsRunning && _log.Leader is not null ? null : Refuse(RefusalReason.NotLeader));

    public ValueTask<RaftLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken) => new(Leadership);

    public ValueTask<Refusal?> TransferLeadershipAsync(NodeId? target, CancellationToken cancellationToken)
    {
        if (_log.Leader != this)
            return new(Refuse(RefusalReason.NotLeader));
        FakeNode? successor = _log.Nodes.FirstOrDefault(
            node => node != this && node.IsRunning && (target is null || node.Name == target));
        if (successor is null)
            return new(Refuse(RefusalReason.InvalidChange));
        _log.Elect(successor);
        return default;
    }

    public ValueTask<Refusal?> AddMemberAsync(Uri endpoint, CancellationToken cancellationToken) => RefuseChange();

    public ValueTask<Refusal?> DemoteMemberAsync(NodeId node, CancellationToken cancellationToken) => RefuseChange();

    public ValueTask<Refusal?> RemoveMemberAsync(NodeId node, CancellationToken cancellationToken) => RefuseChange();

    public ValueTask<Refusal?> ReformAsync(CancellationToken cancellationToken) => RefuseChange();

    private static HostMember DescribeMember(FakeNode node) => new()
    {
        Node = node.Name,
        Endpoint = node.Endpoint,
        IsVoter = true,
        IsConnected = node.IsRunning,
    };

    // The members of a cluster in one process are fixed.
    private ValueTask<Refusal?> RefuseChange() => new(Refuse(RefusalReason.InvalidChange));

    private Refusal Refuse(RefusalReason reason) => new(reason, _log.Leader?.Name, _log.Term);

    private Subscription<T> Subscribe<T>(List<T> all, T changed)
    {
        lock (_lock)
            all.Add(changed);
        return new Subscription<T>(_lock, all, changed);
    }

    private sealed class Subscription<T>(Lock locked, List<T> all, T changed) : IDisposable
    {
        public void Dispose()
        {
            lock (locked)
                all.Remove(changed);
        }
    }
}
