namespace Catga.Raft.Tests.Paper;

/// <summary>Dissertation §4.1 and §4.2, with the correction that its author published in 2015.</summary>
public sealed class MembershipTests
{
    [Fact]
    public void A_new_member_is_a_learner_before_it_votes_4_2_1()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");
        cluster.Add("d");

        cluster.Change("a", new MembershipChange.AddLearner(ScriptedCluster.Member("d")), "abcd");
        cluster.Change("a", new MembershipChange.Promote(ScriptedCluster.Member("d")), "abcd");

        Assert.Equal(4, cluster.StatusOf("d").Configuration.Voters.Count);
        Assert.Equal(cluster.LogOf("a"), cluster.LogOf("d"));
    }

    [Fact]
    public void A_learner_that_has_not_caught_up_gets_no_vote_4_2_1()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");
        cluster.Add("d");
        cluster.Change("a", new MembershipChange.AddLearner(ScriptedCluster.Member("d")), "abc");

        cluster.Change("a", new MembershipChange.Promote(ScriptedCluster.Member("d")), "abc");

        Assert.Equal(RefusalReason.NotCaughtUp, LastRefusal(cluster, "a"));
    }

    [Fact]
    public void A_learner_counts_in_no_quorum_4_2_1()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");
        cluster.Add("d");
        cluster.Change("a", new MembershipChange.AddLearner(ScriptedCluster.Member("d")), "abcd");
        LogIndex committed = cluster.StatusOf("a").CommitIndex;

        cluster.Propose("a");
        cluster.Talk("ad");

        Assert.Equal(committed, cluster.StatusOf("a").CommitIndex);
    }

    [Fact]
    public void A_demoted_voter_counts_in_no_quorum_and_can_be_promoted_again()
    {
        ScriptedCluster cluster = new("abcd");
        cluster.Lead("a", "bcd");

        cluster.Change("a", new MembershipChange.Demote(ScriptedCluster.Member("d")), "abc");
        cluster.Propose("a");
        cluster.Talk("ab"); // Two of the three voters that are left.

        RaftStatus status = cluster.StatusOf("a");
        Assert.Equal(status.LastIndex, status.CommitIndex);
        cluster.Heartbeat("a");
        cluster.Talk("abcd");
        cluster.Change("a", new MembershipChange.Promote(ScriptedCluster.Member("d")), "abcd");
        Assert.Equal(4, cluster.StatusOf("d").Configuration.Voters.Count);
    }

    [Theory]
    [InlineData("ab", "a")]
    [InlineData("ab", "c")]
    [InlineData("a", "a")]
    public void Neither_the_leader_nor_a_node_without_a_vote_can_be_demoted(string voters, string node)
    {
        ScriptedCluster cluster = new(voters);
        cluster.Lead("a", voters[1..]);

        cluster.Change("a", new MembershipChange.Demote(ScriptedCluster.Member(node)), "");

        Assert.Equal(RefusalReason.InvalidChange, LastRefusal(cluster, "a"));
    }

    [Fact]
    public void Only_one_membership_change_can_be_in_progress_4_1()
    {
        ScriptedCluster cluster = new("abcd");
        cluster.Lead("a", "bcd");
        cluster.Change("a", new MembershipChange.Remove(ScriptedCluster.Member("d")), "");

        cluster.Change("a", new MembershipChange.Remove(ScriptedCluster.Member("c")), "");

        Assert.Equal(RefusalReason.TooEarly, LastRefusal(cluster, "a"));
    }

    [Fact]
    public void A_leader_that_is_removed_steps_down_once_that_is_committed_4_2_2()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");

        cluster.Change("a", new MembershipChange.Remove(ScriptedCluster.Member("a")), "");
        cluster.Talk("ab");
        Assert.Equal(RaftRole.Leader, cluster["a"].Role); // b alone is no quorum of b and c, and a no longer counts.
        cluster.Talk("abc");

        Assert.Equal(RaftRole.Follower, cluster["a"].Role);
        cluster.TimeOut("a");
        Assert.Equal(RaftRole.Follower, cluster["a"].Role);
    }

    [Fact]
    public void A_node_that_lost_its_disk_cannot_be_added_until_its_old_incarnation_is_removed()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");

        cluster.Change("a", new MembershipChange.AddLearner(new MemberId("c", 2)), "");

        Assert.Equal(RefusalReason.InvalidChange, LastRefusal(cluster, "a"));
    }

    [Fact]
    public void A_node_that_lost_its_disk_replaces_its_old_incarnation_in_one_step()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");

        cluster.Change("a", new MembershipChange.Replace(ScriptedCluster.Member("c"), new MemberId("c", 2), "http://c:2"), "ab");

        ClusterConfiguration members = cluster.StatusOf("b").Configuration;
        Assert.Equal([ScriptedCluster.Member("a"), ScriptedCluster.Member("b")], members.Voters);
        Assert.Equal([new MemberId("c", 2)], members.Learners);
        Assert.Equal("http://c:2", members.AddressOf(new NodeId("c")));
    }

    [Theory]
    [InlineData("c", 1, "c", 1)]
    [InlineData("c", 1, "d", 1)]
    [InlineData("c", 7, "c", 8)]
    [InlineData("a", 1, "a", 2)]
    public void A_node_can_replace_only_its_own_former_incarnation(
        string former, ulong formerLife, string node, ulong life)
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");

        cluster.Change("a", new MembershipChange.Replace(new(former, formerLife), new(node, life)), "");

        Assert.Equal(RefusalReason.InvalidChange, LastRefusal(cluster, "a"));
    }

    [Fact]
    public void The_feature_level_rises_by_an_entry_and_never_falls()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");

        cluster.Change("a", new MembershipChange.RaiseFeatureLevel(2), "abc");
        cluster.Change("a", new MembershipChange.RaiseFeatureLevel(2), "");

        Assert.Equal(2, cluster.StatusOf("c").Configuration.FeatureLevel);
        Assert.Equal(RefusalReason.InvalidChange, LastRefusal(cluster, "a"));
    }

    [Fact]
    public void Leaders_of_two_terms_never_create_configurations_with_disjoint_quorums_4_1_corrected()
    {
        Assert.Null(ScriptedSafetyScenarios.MembersOverTwoTerms(new RaftSafetyPolicy()));
    }

    [Fact]
    public void A_leader_rejects_membership_changes_until_an_entry_of_its_term_commits_4_1_corrected()
    {
        ScriptedCluster cluster = new("abc");
        Assert.True(cluster.Stand("a", "b"));

        cluster.Change("a", new MembershipChange.Remove(ScriptedCluster.Member("c")), "");

        Assert.Equal(RefusalReason.TooEarly, LastRefusal(cluster, "a"));
    }

    private static RefusalReason? LastRefusal(ScriptedCluster cluster, string name) =>
        cluster.EffectsOf(name).OfType<RaftEffect.Refused>().LastOrDefault()?.Reason;
}
