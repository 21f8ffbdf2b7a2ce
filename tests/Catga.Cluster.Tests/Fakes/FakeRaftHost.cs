using System.Collections.Concurrent;
using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Identity;
using Catga.Raft.Membership;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>A Raft host whose role and commits are controlled by the test.</summary>
internal sealed class FakeRaftHost : IRaftHost, IDisposable
{
    internal const string Here = "http://node0:5000";
    internal const string There = "http://node1:5000";

    private readonly ConcurrentQueue<Action<RaftLeadership?>> _leadershipSubscribers = [];
    private readonly ConcurrentQueue<Action<RaftHostStatus>> _statusSubscribers = [];
    private CancellationTokenSource _lost = new();
    private long _index = 100;

    internal FakeRaftHost(string here = Here)
    {
        Status = new RaftHostStatus
        {
            Node = new NodeId(new Uri(here).Authority),
            Endpoint = new Uri(here),
            Phase = ClusterPhase.Member,
            Cluster = null,
            Raft = null,
            LeaderEndpoint = null,
            AppliedIndex = LogIndex.Zero,
            Members =
            [
                MemberAt(here),
                MemberAt(There),
            ],
        };
        FollowsNobody();
    }

    public RaftHostStatus Status { get; private set; }

    /// <summary>Whether the lease is valid. False simulates a lease that has expired before its timer fires.</summary>
    internal bool LeaseHolds { get; set; } = true;

    public RaftLeadership? Leadership => LeaseHolds ? Current : null;

    internal RaftLeadership? Current { get; private set; }

    /// <summary>Decides the outcome of proposals; null to commit them.</summary>
    internal Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask<ProposalOutcome>>? Proposing { get; set; }

    /// <summary>Decides the outcome of a leadership transfer.</summary>
    internal Func<Refusal?> Transferring { get; set; } = () => null;

    internal int Transfers { get; private set; }

    internal List<byte[]> Proposals { get; } = [];

    /// <summary>The reason for rejecting membership changes; null to accept them.</summary>
    internal Func<RefusalReason?> ChangingMembers { get; set; } = () => null;

    /// <summary>The requested membership changes. Accepting one has no effect.</summary>
    internal ConcurrentQueue<string> MemberChanges { get; } = [];

    public IDisposable OnLeadershipChanged(Action<RaftLeadership?> changed)
    {
        _leadershipSubscribers.Enqueue(changed);
        return new Nothing();
    }

    public IDisposable OnStatusChanged(Action<RaftHostStatus> changed)
    {
        _statusSubscribers.Enqueue(changed);
        return new Nothing();
    }

    internal void Leads(long term)
    {
        _lost = new CancellationTokenSource();
        LeaseHolds = true;
        Current = new RaftLeadership(new Term(term), _lost.Token);
        Status = Status with { Raft = StatusOf(RaftRole.Leader, term, Self), LeaderEndpoint = Status.Endpoint };
        Tell();
    }

    /// <summary>Ends the lease: cancels its token and reports that there is no leader.</summary>
    internal void Loses()
    {
        Current = null;
        _lost.Cancel();
        FollowsNobody();
    }

    /// <summary>The lease runs out, and no other node is elected.</summary>
    internal void Lapses()
    {
        Current = null;
        _lost.Cancel();
    }

    internal void FollowsNobody()
    {
        Current = null;
        Status = Status with
        {
            Raft = StatusOf(RaftRole.Follower, Status.Raft?.Term.Value ?? 0, leader: null),
            LeaderEndpoint = null,
        };
        Tell();
    }

    internal void Follows(string leader, long term)
    {
        Current = null;
        _lost.Cancel();
        MemberId member = new(new Uri(leader).Authority, 7);
        Status = Status with { Raft = StatusOf(RaftRole.Follower, term, member), LeaderEndpoint = new Uri(leader) };
        Tell();
    }

    internal void FallsBehind(long entries) => Status = Status with { EntriesBehind = entries };

    internal void Enters(ClusterPhase phase)
    {
        Status = Status with { Phase = phase };
        Tell();
    }

    public void Dispose() => _lost.Dispose();

    public ValueTask<RaftLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken) => new(Leadership);

    public ValueTask<Refusal?> TransferLeadershipAsync(NodeId? target, CancellationToken cancellationToken)
    {
        Transfers++;
        Refusal? refusal = Transferring();
        if (refusal is null)
            Follows(There, Status.Raft!.Term.Value + 1);
        return new(refusal);
    }

    public async ValueTask<ProposalOutcome> ProposeAsync(
        ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        Proposals.Add(command.ToArray());
        return Proposing is not null
            ? await Proposing(command, cancellationToken)
            : new ProposalOutcome.Applied(new LogIndex(++_index), Status.Raft!.Term, null);
    }

    public ValueTask<Refusal?> AwaitReadIndexAsync(CancellationToken cancellationToken) => default;

    public ValueTask<Refusal?> AddMemberAsync(Uri endpoint, CancellationToken cancellationToken) =>
        Note($"add {endpoint}");

    public ValueTask<Refusal?> DemoteMemberAsync(NodeId node, CancellationToken cancellationToken) =>
        Note($"demote {node}");

    public ValueTask<Refusal?> RemoveMemberAsync(NodeId node, CancellationToken cancellationToken) =>
        Note($"remove {node}");

    public ValueTask<Refusal?> ReformAsync(CancellationToken cancellationToken) => default;

    /// <summary>Makes these nodes the members.</summary>
    internal void HasMembers(params IEnumerable<HostMember> members)
    {
        Status = Status with { Members = [.. members] };
        Tell();
    }

    private ValueTask<Refusal?> Note(string change)
    {
        MemberChanges.Enqueue(change);
        return new(ChangingMembers() is { } reason ? new Refusal(reason, Leader: null, Status.Raft!.Term) : null);
    }

    internal static HostMember MemberAt(string endpoint) => new()
    {
        Node = new NodeId(new Uri(endpoint).Authority),
        Endpoint = new Uri(endpoint),
        IsVoter = true,
        IsConnected = true,
    };

    private MemberId Self => new(Status.Node, new Incarnation(1));

    private RaftStatus StatusOf(RaftRole role, long term, MemberId? leader) => new()
    {
        Self = Self,
        Role = role,
        Term = new Term(term),
        Leader = leader,
        LeaseUntil = null,
        LastIndex = new LogIndex(42),
        PersistedIndex = new LogIndex(42),
        CommitIndex = new LogIndex(42),
        Configuration = ClusterConfiguration.Empty,
    };

    private void Tell()
    {
        foreach (Action<RaftHostStatus> subscriber in _statusSubscribers)
            subscriber(Status);
        foreach (Action<RaftLeadership?> subscriber in _leadershipSubscribers)
            subscriber(Current);
    }

    private sealed class Nothing : IDisposable
    {
        public void Dispose()
        {
            // The fake lives as long as its test.
        }
    }
}
