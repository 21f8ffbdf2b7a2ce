using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Tests.Hosting.Formation;

public sealed class ClusterFormationTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Nodes_never_found_two_clusters_and_eventually_found_one(int block)
    {
        for (int seed = block * 1000; seed < (block + 1) * 1000; seed++)
        {
            ClusterFormationSimulation history = new(seed);
            for (int step = 0; step < 60; step++)
            {
                history.Step();
                Assert.True(history.Foundings.Count <= 1, $"Two clusters with seed {seed}, at step {step}.");
            }

            history.Settle();
            Assert.True(history is { IsSettled: true, Foundings.Count: 1 }, $"No cluster with seed {seed}.");
        }
    }

    [Fact]
    public void A_node_founds_the_cluster_only_when_all_others_are_ready_for_the_same_members()
    {
        ClusterFormationStateMachine a = new(HelloMessages.Of("a", 1));
        PeerHello b = HelloMessages.Of("b", 1);
        PeerHello c = HelloMessages.Of("c", 1);
        Founding founding = FoundingRecordFactory.First([HelloMessages.Of("a", 1), b, c]);
        a.Meet(b);
        Assert.False(a.HasConnectedToAll);
        Assert.Equal(2, a.Meet(c).Count);

        Assert.Empty(a.Hear(b.Self, new FormationMessage.Ready(founding)));
        IReadOnlyList<FormationStep> steps = a.Hear(c.Self, new FormationMessage.Ready(founding));

        Assert.Equal([new FormationStep.Found(founding)], steps);
    }

    [Fact]
    public void A_ready_message_from_a_member_that_has_since_lost_its_disk_is_ignored()
    {
        ClusterFormationStateMachine a = new(HelloMessages.Of("a", 1));
        PeerHello b = HelloMessages.Of("b", 1);
        PeerHello c = HelloMessages.Of("c", 1);
        Founding founding = FoundingRecordFactory.First([HelloMessages.Of("a", 1), b, c]);
        a.Meet(b);
        a.Meet(c);
        a.Hear(b.Self, new FormationMessage.Ready(founding));

        a.Meet(HelloMessages.Of("c", 2));

        Assert.Empty(a.Hear(c.Self, new FormationMessage.Ready(founding)));
        Assert.Empty(a.Meet(c));
    }

    [Fact]
    public void A_founder_that_stopped_before_it_saved_the_founding_adopts_it_from_a_peer()
    {
        PeerHello a = HelloMessages.Of("a", 1);
        Founding founding = FoundingRecordFactory.First([a, HelloMessages.Of("b", 1), HelloMessages.Of("c", 1)]);
        ClusterFormationStateMachine forming = new(a);

        IReadOnlyList<FormationStep> steps = forming.Meet(HelloMessages.Of("b", 1) with { Founding = founding });

        Assert.Equal([new FormationStep.Found(founding)], steps);
    }

    [Fact]
    public void A_node_that_is_not_a_founder_waits_until_it_is_added()
    {
        Founding founding = FoundingRecordFactory.First([HelloMessages.Of("a", 1), HelloMessages.Of("b", 1), HelloMessages.Of("c", 1)]);
        ClusterFormationStateMachine forming = new(HelloMessages.Of("a", 2));

        IReadOnlyList<FormationStep> steps = forming.Meet(HelloMessages.Of("b", 1) with { Founding = founding });

        Assert.Empty(steps);
        Assert.Equal(founding, forming.ExistingCluster);
        Assert.Empty(forming.Meet(HelloMessages.Of("c", 1)));
    }

    [Fact]
    public void A_single_node_founds_a_cluster_immediately_unless_it_joins_an_existing_one()
    {
        PeerHello alone = HelloMessages.Of("a", 1, bootstrap: "a");

        Assert.IsType<FormationStep.Found>(Assert.Single(new ClusterFormationStateMachine(alone).Begin()));
        Assert.Empty(new ClusterFormationStateMachine(alone with { JoinsExisting = true }).Begin());
    }

    [Fact]
    public void A_new_log_starts_at_the_current_time_so_that_its_tokens_exceed_those_of_earlier_clusters()
    {
        Founding founding = FoundingRecordFactory.First([HelloMessages.Of("a", 1), HelloMessages.Of("b", 2000)]);

        Assert.Equal((new LogIndex(1_002_000), new Term(1002)), (founding.Start.Index, founding.Start.Term));
    }

    [Fact]
    public void A_re_formed_cluster_starts_after_the_last_index_and_term_of_its_founder()
    {
        PeerHello maker = HelloMessages.Of("a", 1);

        Founding founding = FoundingRecordFactory.AfterStateLoss(
            maker, [HelloMessages.Of("b", 2)], new ClusterId("former"), (new LogIndex(5_000_000), new Term(9)), now: 4_000_000);

        Assert.Equal(new LogIndex(5_000_001), founding.Start.Index);
        Assert.Equal(new Term(4000), founding.Start.Term);
        Assert.Equal([maker.Self], founding.Start.Configuration.Voters);
        Assert.Equal([new MemberId("b", 2)], founding.Start.Configuration.Learners);
    }
}
