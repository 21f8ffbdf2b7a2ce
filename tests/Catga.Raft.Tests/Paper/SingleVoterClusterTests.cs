namespace Catga.Raft.Tests.Paper;

/// <summary>A cluster of one: no other node can replace its leader, so it never steps down for being late.</summary>
public sealed class SingleVoterClusterTests
{
    private static readonly TimeSpan LongTime = TimeSpan.FromSeconds(10);

    private readonly RaftNode _node = new(ScriptedCluster.Member("a"), new RaftSettings(), new DurableState(
        new SnapshotPoint(LogIndex.Zero, Term.Zero, new ClusterConfiguration([ScriptedCluster.Member("a")]))));

    [Fact]
    public void The_only_voter_starts_an_election_immediately_at_startup()
    {
        IReadOnlyList<RaftEffect> effects = _node.Step(new RaftInput.Started(TimeSpan.Zero));

        Assert.Contains(new RaftEffect.ArmTimer(TimeSpan.Zero), effects);
        Assert.Contains(
            new RaftEffect.PersistVote(new Term(1), ScriptedCluster.Member("a")),
            _node.Step(new RaftInput.TimerElapsed(TimeSpan.Zero)));
    }

    [Fact]
    public void The_only_voter_waits_for_a_slow_disk_without_raising_its_term()
    {
        _node.Step(new RaftInput.Started(TimeSpan.Zero));
        _node.Step(new RaftInput.TimerElapsed(TimeSpan.Zero));

        _node.Step(new RaftInput.TimerElapsed(LongTime));
        _node.Step(new RaftInput.VotePersisted(LongTime, new Term(1)));

        Assert.Equal((RaftRole.Leader, new Term(1)), (_node.Status.Role, _node.Status.Term));
    }

    [Fact]
    public void The_only_voter_stays_leader_after_a_pause_with_pending_disk_writes()
    {
        Lead();
        _node.Step(new RaftInput.Propose(TimeSpan.Zero, [new Proposal(1, new byte[4])]));

        IReadOnlyList<RaftEffect> late = _node.Step(new RaftInput.Propose(LongTime, [new Proposal(2, new byte[4])]));
        IReadOnlyList<RaftEffect> durable =
            _node.Step(new RaftInput.EntriesPersisted(LongTime, new LogIndex(3), new Term(1)));

        Assert.Contains(new RaftEffect.Accepted(2, new LogIndex(3), new Term(1)), late);
        Assert.Equal(2, durable.OfType<RaftEffect.Apply>().Single().Entries.Count);
        Assert.Equal((RaftRole.Leader, TimeSpan.MaxValue), (_node.Status.Role, _node.Status.LeaseUntil));
    }

    private void Lead()
    {
        _node.Step(new RaftInput.Started(TimeSpan.Zero));
        _node.Step(new RaftInput.TimerElapsed(TimeSpan.Zero));
        _node.Step(new RaftInput.VotePersisted(TimeSpan.Zero, new Term(1)));
        _node.Step(new RaftInput.EntriesPersisted(TimeSpan.Zero, new LogIndex(1), new Term(1)));
    }
}
