namespace Catga.Raft.Tests.Paper;

/// <summary>Raft §5.2 and §5.4.1; dissertation §4.2.3, §6.2 and §9.6.</summary>
public sealed class ElectionTests
{
    private readonly ScriptedCluster _cluster = new("abc");

    [Fact]
    public void A_node_without_a_leader_runs_a_pre_vote_before_it_raises_its_term_9_6()
    {
        _cluster.TimeOut("a");

        Assert.Equal(RaftRole.PreCandidate, _cluster["a"].Role);
        Assert.Equal(Term.Zero, _cluster["a"].Term);
        Assert.All(_cluster.Waiting, one => Assert.IsType<PreVoteRequest>(one.Message));
    }

    [Fact]
    public void An_elected_leader_announces_itself_only_after_its_first_entry_commits_8()
    {
        Assert.True(_cluster.Stand("a", "b"));
        Assert.DoesNotContain(_cluster.EffectsOf("a"), effect => effect is RaftEffect.BecameLeader);
        Assert.Null(_cluster.StatusOf("a").Leader);

        _cluster.Talk("ab");

        Assert.Contains(new RaftEffect.BecameLeader(new Term(1)), _cluster.EffectsOf("a"));
        Assert.Equal(ScriptedCluster.Member("a"), _cluster.StatusOf("a").Leader);
    }

    [Fact]
    public void A_vote_is_persisted_before_it_is_sent_5_2()
    {
        _cluster.Hear("b", "a", new VoteRequest(new Term(1), LogIndex.Zero, Term.Zero, ByTransfer: false));

        List<RaftEffect> effects = [.. _cluster.EffectsOf("b")];
        int written = effects.IndexOf(new RaftEffect.PersistVote(new Term(1), ScriptedCluster.Member("a")));
        int spoken = effects.FindIndex(effect => effect is RaftEffect.Send { Message: VoteReply { Granted: true } });
        Assert.InRange(written, 0, spoken - 1);
    }

    [Fact]
    public void A_voter_votes_once_per_term_even_across_a_restart_5_2()
    {
        VoteRequest ask = new(new Term(1), LogIndex.Zero, Term.Zero, ByTransfer: false);
        _cluster.Hear("b", "a", ask);
        _cluster.Restart("b");

        _cluster.Hear("b", "c", ask);
        _cluster.Hear("b", "a", ask);

        Assert.Equal(
            [(ScriptedCluster.Member("c"), false), (ScriptedCluster.Member("a"), true)],
            _cluster.Waiting
                .Where(one => one.Message is VoteReply)
                .Select(one => (one.To, ((VoteReply)one.Message).Granted)));
    }

    [Fact]
    public void A_candidates_own_vote_counts_when_it_is_durable()
    {
        RaftNode alone = new(ScriptedCluster.Member("a"), new RaftSettings(), new DurableState(
            new SnapshotPoint(LogIndex.Zero, Term.Zero, new ClusterConfiguration([ScriptedCluster.Member("a")]))));
        alone.Step(new RaftInput.Started(TimeSpan.Zero));

        IReadOnlyList<RaftEffect> effects = alone.Step(new RaftInput.TimerElapsed(TimeSpan.FromSeconds(1)));
        Assert.Contains(new RaftEffect.PersistVote(new Term(1), ScriptedCluster.Member("a")), effects);
        Assert.Equal(RaftRole.Candidate, alone.Status.Role);

        alone.Step(new RaftInput.VotePersisted(TimeSpan.FromSeconds(1), new Term(1)));
        Assert.Equal(RaftRole.Leader, alone.Status.Role);
    }

    [Fact]
    public void A_voter_rejects_a_candidate_whose_log_is_older_than_its_own_5_4_1()
    {
        _cluster.Elect("a", "b");
        _cluster.Pass(2 * ScriptedCluster.ElectionTimeout);

        Assert.False(_cluster.Stand("c", "b"));
    }

    [Fact]
    public void A_node_that_heard_from_a_leader_within_the_election_timeout_ignores_vote_requests_4_2_3()
    {
        _cluster.Elect("a", "bc");
        _cluster.Heartbeat("a");
        _cluster.Talk("abc");

        _cluster.Hear("b", "c", new VoteRequest(new Term(9), new LogIndex(9), new Term(8), ByTransfer: false));

        Assert.Equal(new Term(1), _cluster["b"].Term);
        Assert.Empty(_cluster.Waiting);
    }

    [Fact]
    public void A_leader_without_a_quorum_for_an_election_timeout_steps_down_6_2()
    {
        _cluster.Elect("a", "bc");
        Assert.NotNull(_cluster.StatusOf("a").LeaseUntil);

        _cluster.Pass(ScriptedCluster.ElectionTimeout);
        _cluster.Propose("a");

        Assert.Equal(RaftRole.Follower, _cluster["a"].Role);
        Assert.Contains(new RaftEffect.LostLeadership(new Term(1)), _cluster.EffectsOf("a"));
        Assert.Contains(
            _cluster.EffectsOf("a"), effect => effect is RaftEffect.Refused { Reason: RefusalReason.NotLeader });
    }

    [Fact]
    public void No_other_node_becomes_leader_while_a_lease_is_valid_4_2_3()
    {
        Assert.Null(ScriptedSafetyScenarios.VoteWithinALease(new RaftSafetyPolicy()));
    }

    [Fact]
    public void A_leader_whose_disk_hangs_for_five_election_timeouts_steps_down()
    {
        RaftNode leader = new(ScriptedCluster.Member("a"), new RaftSettings(), new DurableState(
            new SnapshotPoint(LogIndex.Zero, Term.Zero, _cluster.First)));
        TimeSpan now = TimeSpan.FromSeconds(1);
        leader.Step(new RaftInput.Started(TimeSpan.Zero));
        leader.Step(new RaftInput.TimerElapsed(now));
        Hear(leader, now, new PreVoteReply(Term.Zero, new Term(1), Granted: true));
        leader.Step(new RaftInput.VotePersisted(now, new Term(1)));
        Hear(leader, now, new VoteReply(new Term(1), Granted: true));
        Assert.Equal(RaftRole.Leader, leader.Status.Role);

        // The follower's promise outlasts the test, and the leader's own write never becomes durable.
        Hear(
            leader, now, new AppendAccepted(new Term(1), Round: 1, 6 * ScriptedCluster.ElectionTimeout, new LogIndex(1)));
        now += 5 * ScriptedCluster.ElectionTimeout;
        leader.Step(new RaftInput.TimerElapsed(now - TimeSpan.FromTicks(1)));
        Assert.Equal(RaftRole.Leader, leader.Status.Role);
        leader.Step(new RaftInput.TimerElapsed(now));

        Assert.Equal(RaftRole.Follower, leader.Status.Role);
    }

    [Fact]
    public void A_vote_of_another_incarnation_does_not_count()
    {
        _cluster.TimeOut("a");
        _cluster.Talk("ab");
        _cluster.Lose();
        Assert.Equal(RaftRole.Leader, _cluster["a"].Role);
        ScriptedCluster other = new("abc");
        other.TimeOut("a");

        other.Step("a", new RaftInput.MessageReceived(
            other.Now, new MemberId("b", 2), new PreVoteReply(Term.Zero, new Term(1), Granted: true)));

        Assert.Equal(RaftRole.PreCandidate, other["a"].Role);
    }

    private static void Hear(RaftNode node, TimeSpan now, RaftMessage message) =>
        node.Step(new RaftInput.MessageReceived(now, ScriptedCluster.Member("b"), message));
}
