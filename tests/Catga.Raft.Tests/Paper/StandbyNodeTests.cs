namespace Catga.Raft.Tests.Paper;

/// <summary>A standby node votes but does not lead.</summary>
public sealed class StandbyNodeTests
{
    private readonly ScriptedCluster _cluster = new("abc", standby: "c");

    [Fact]
    public void A_standby_node_votes_and_leaves_elections_to_the_others()
    {
        _cluster.TimeOut("c");
        Assert.Equal(RaftRole.Follower, _cluster["c"].Role);

        Assert.True(_cluster.Stand("a", "c"));
    }

    [Fact]
    public void A_standby_node_does_not_take_leadership_over()
    {
        _cluster.Lead("a", "bc");

        _cluster.Step("a", new RaftInput.TransferLeadership(_cluster.Now, Id: 1, ScriptedCluster.Member("c")));
        _cluster.Talk("abc");

        Assert.Equal(RaftRole.Follower, _cluster["c"].Role);
    }

    [Fact]
    public void A_standby_node_gives_its_entries_to_a_node_that_lacks_them_and_that_node_leads()
    {
        _cluster.Lead("a", "bc");
        _cluster.Propose("a");
        _cluster.Talk("ac");
        LogEntry committed = _cluster.AppliedBy("a")[^1];

        // The leader has failed. The only other node that can lead lacks the last entry.
        Assert.False(_cluster.Stand("b", "c"));
        _cluster.TimeOut("c");
        _cluster.Talk("bc");

        Assert.Equal(RaftRole.Leader, _cluster["b"].Role);
        Assert.Contains(committed, _cluster.LogOf("b"));
        Assert.DoesNotContain(_cluster.EffectsOf("c"), effect => effect is RaftEffect.BecameLeader);
    }

    [Fact]
    public void A_vote_request_from_a_removed_node_does_not_make_a_standby_node_campaign()
    {
        _cluster.Lead("a", "bc");
        _cluster.Change("a", new MembershipChange.Remove(ScriptedCluster.Member("b")), "ac");

        Assert.False(_cluster.Stand("b", "c"));
        _cluster.TimeOut("c");

        Assert.Equal(RaftRole.Follower, _cluster["c"].Role);
    }

    [Fact]
    public void A_standby_node_accepts_no_commands_while_it_passes_its_entries_on()
    {
        _cluster.Lead("a", "bc");
        _cluster.Propose("a");
        _cluster.Talk("ac");
        Assert.False(_cluster.Stand("b", "c"));
        Assert.True(_cluster.Stand("c", "b"));

        _cluster.Propose("c");

        Assert.Null(_cluster.StatusOf("c").LeaseUntil);
        Assert.Contains(
            _cluster.EffectsOf("c"), effect => effect is RaftEffect.Refused { Reason: RefusalReason.HandingOver });
    }
}
