namespace Catga.Raft.Tests.Paper;

/// <summary>Dissertation §3.10.</summary>
public sealed class LeadershipTransferTests
{
    private readonly ScriptedCluster _cluster = new("abc");

    public LeadershipTransferTests()
    {
        _cluster.Elect("a", "bc");
        _cluster.Heartbeat("a");
        _cluster.Talk("abc");
    }

    [Fact]
    public void A_transfer_target_is_elected_immediately_despite_recent_heartbeats_3_10()
    {
        TransferTo("b");
        _cluster.Talk("abc");

        Assert.Equal(RaftRole.Leader, _cluster["b"].Role);
        Assert.Contains(new RaftEffect.TransferEnded(1, HandedOver: true), _cluster.EffectsOf("a"));
    }

    [Fact]
    public void A_leader_gives_up_its_lease_before_it_notifies_the_transfer_target_3_10()
    {
        Assert.NotNull(_cluster.StatusOf("a").LeaseUntil);

        TransferTo("b");

        List<RaftEffect> effects = [.. _cluster.EffectsOf("a")];
        int resigned = effects.IndexOf(new RaftEffect.LostLeadership(new Term(1)));
        int told = effects.FindIndex(effect => effect is RaftEffect.Send { Message: TimeoutNow });
        Assert.InRange(resigned, 0, told - 1);
        Assert.Null(_cluster.StatusOf("a").LeaseUntil);
    }

    [Fact]
    public void A_target_that_lags_first_catches_up_3_10()
    {
        _cluster.Propose("a");
        _cluster.Talk("ac");

        TransferTo("b");
        Assert.DoesNotContain(_cluster.Waiting, one => one.Message is TimeoutNow);
        _cluster.Talk("abc");

        Assert.Equal(RaftRole.Leader, _cluster["b"].Role);
        Assert.Equal(3, _cluster.LogOf("b").Length);
    }

    [Fact]
    public void Proposals_are_rejected_during_a_leadership_transfer_3_10()
    {
        TransferTo("b");

        _cluster.Propose("a");

        Assert.Contains(
            _cluster.EffectsOf("a"), effect => effect is RaftEffect.Refused { Reason: RefusalReason.HandingOver });
    }

    [Fact]
    public void An_unreachable_transfer_target_blocks_writes_for_one_election_timeout_3_10()
    {
        _cluster.Propose("a");
        TransferTo("b");
        _cluster.Lose();
        for (int i = 0; i < 6; i++)
        {
            _cluster.Heartbeat("a");
            _cluster.Talk("ac");
        }

        _cluster.Propose("a");

        Assert.Contains(new RaftEffect.TransferEnded(1, HandedOver: false), _cluster.EffectsOf("a"));
        Assert.Equal(new LogIndex(3), _cluster.StatusOf("a").LastIndex);
    }

    [Fact]
    public void A_leader_that_notified_a_transfer_target_never_uses_its_lease_again_in_that_term()
    {
        TransferTo("b");
        _cluster.Lose(); // The message to b could still arrive, after any delay.
        for (int i = 0; i < 6; i++)
        {
            _cluster.Heartbeat("a");
            _cluster.Talk("ac");
            Assert.Null(_cluster.StatusOf("a").LeaseUntil);
        }

        Assert.Equal(RaftRole.Follower, _cluster["a"].Role);
    }

    private void TransferTo(string name) =>
        _cluster.Step("a", new RaftInput.TransferLeadership(_cluster.Now, Id: 1, ScriptedCluster.Member(name)));
}
