using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Raft.Tests.Hosting.Formation;

public sealed class MembershipRepairPlannerTests
{
    private static readonly PeerHello A = HelloMessages.Of("a", 1);
    private static readonly PeerHello B = HelloMessages.Of("b", 1);
    private static readonly PeerHello C = HelloMessages.Of("c", 1);

    private static readonly ClusterConfiguration All =
        FoundingRecordFactory.First([A, B, C]).Start.Configuration;

    [Fact]
    public void A_healthy_cluster_needs_no_membership_change() => Assert.Null(MembershipRepairPlanner.NextChange(All, A, [B, C], []));

    [Fact]
    public void A_new_incarnation_of_a_member_replaces_the_former_one() =>
        Assert.Equal(
            new MembershipChange.Replace(B.Self, new MemberId("b", 2), "http://b:5001"),
            MembershipRepairPlanner.NextChange(All, A, [HelloMessages.Of("b", 2), C], []));

    [Fact]
    public void A_requested_node_is_added_once_it_is_connected()
    {
        PeerHello d = HelloMessages.Of("d", 1);

        Assert.Null(MembershipRepairPlanner.NextChange(All, A, [B, C], [d.Endpoint]));
        Assert.Equal(
            new MembershipChange.AddLearner(d.Self, "http://d:5001"),
            MembershipRepairPlanner.NextChange(All, A, [B, C, d], [d.Endpoint]));
        Assert.Null(MembershipRepairPlanner.NextChange(All, A, [B, C, d], []));
    }

    [Fact]
    public void A_member_that_has_restarted_at_another_address_gets_that_address_also_if_it_leads()
    {
        Uri elsewhere = new("http://elsewhere:7000");

        Assert.Equal(
            new MembershipChange.Move(B.Self, "http://elsewhere:7000"),
            MembershipRepairPlanner.NextChange(All, A, [B with { Endpoint = elsewhere }, C], []));
        Assert.Equal(
            new MembershipChange.Move(A.Self, "http://elsewhere:7000"),
            MembershipRepairPlanner.NextChange(All, A with { Endpoint = elsewhere }, [B, C], []));
    }

    [Fact]
    public void Only_a_cluster_that_began_as_one_node_adds_a_new_node_with_its_list_of_members()
    {
        Founding alone = FoundingRecordFactory.First([A]);
        Founding pair = FoundingRecordFactory.First([A, C]);
        MembershipChange? NextChange(Founding founding, PeerHello peer) =>
            MembershipRepairPlanner.NextChange(founding.Start.Configuration, A with { Founding = founding }, [peer], []);

        Assert.Equal(new MembershipChange.AddLearner(B.Self, "http://b:5001"), NextChange(alone, B));
        Assert.Null(NextChange(pair, B));
        Assert.Null(NextChange(alone, B with { Bootstrap = [A.Endpoint, B.Endpoint] }));
        Assert.Null(NextChange(alone, B with { Founding = alone }));
    }

    [Fact]
    public void A_connected_learner_is_promoted()
    {
        ClusterConfiguration learning = new([A.Self, B.Self], [C.Self], featureLevel: 1);

        Assert.Equal(new MembershipChange.Promote(C.Self), MembershipRepairPlanner.NextChange(learning, A, [B, C], []));
        Assert.Null(MembershipRepairPlanner.NextChange(learning, A, [B], []));
    }

    [Fact]
    public void The_feature_level_rises_only_when_every_member_is_connected_and_supports_it()
    {
        PeerHello a = A with { SupportedFeatureLevel = 3 };
        PeerHello b = B with { SupportedFeatureLevel = 2 };
        PeerHello c = C with { SupportedFeatureLevel = 3 };

        Assert.Equal(new MembershipChange.RaiseFeatureLevel(2), MembershipRepairPlanner.NextChange(All, a, [b, c], []));
        Assert.Null(MembershipRepairPlanner.NextChange(All, a, [b], []));
        Assert.Null(MembershipRepairPlanner.NextChange(All, a, [B, c], []));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(false, "b2")]
    [InlineData(true, "b2", "c2")]
    [InlineData(true, "b2", "c9")]
    [InlineData(false, "b1", "c2")]
    public void The_state_is_lost_when_fewer_than_a_quorum_of_voters_can_still_have_it(bool isLost, params string[] met)
    {
        MemberId[] lives = [A.Self, .. met.Select(life => new MemberId(life[..1], (ulong)(life[1] - '0')))];

        Assert.Equal(isLost, SurvivingVoters.IsLost(All, lives));
    }
}
