using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Tests.Hosting.Formation;

public sealed class PeerCompatibilityCheckTests
{
    private static readonly PeerHello A = HelloMessages.Of("a", 1);

    [Fact]
    public void Peers_with_the_same_member_list_are_accepted() => Assert.Null(PeerCompatibilityCheck.Of(A, HelloMessages.Of("b", 1)));

    [Fact]
    public void Different_member_lists_are_rejected_and_both_are_reported()
    {
        string? reason = PeerCompatibilityCheck.Of(A, HelloMessages.Of("b", 1, bootstrap: ["a", "b"]));

        Assert.Equal(
            "a is configured with the members http://a:5001, http://b:5001, http://c:5001; "
            + "b with http://a:5001, http://b:5001.",
            reason);
    }

    [Fact]
    public void Different_member_lists_do_not_matter_once_the_cluster_exists()
    {
        Founding founding = FoundingRecordFactory.First([A, HelloMessages.Of("b", 1), HelloMessages.Of("c", 1)]);

        Assert.Null(PeerCompatibilityCheck.Of(A with { Founding = founding }, HelloMessages.Of("d", 1, bootstrap: "d")));
    }

    [Fact]
    public void A_peer_of_another_cluster_is_rejected_and_both_clusters_are_reported()
    {
        Founding one = FoundingRecordFactory.First([A, HelloMessages.Of("b", 1), HelloMessages.Of("c", 1)]);
        Founding other = FoundingRecordFactory.First([A, HelloMessages.Of("b", 2), HelloMessages.Of("c", 1)]);

        string? reason = PeerCompatibilityCheck.Of(A with { Founding = one }, HelloMessages.Of("b", 2) with { Founding = other });

        Assert.Equal($"a belongs to the cluster {one.Id}, b to {other.Id}.", reason);
    }

    [Fact]
    public void A_peer_with_the_same_name_at_another_address_is_rejected() =>
        Assert.Equal(
            "The nodes at http://a:5001/ and http://x:5001/ have the same name, a.",
            PeerCompatibilityCheck.Of(A, A with { Endpoint = HelloMessages.EndpointOf("x") }));

    [Fact]
    public void Both_sides_reject_a_connection_if_one_lacks_the_committed_feature_level()
    {
        PeerHello old = HelloMessages.Of("b", 1);
        PeerHello committed = A with { SupportedFeatureLevel = 2, CommittedFeatureLevel = 2 };

        Assert.Contains("b needs a newer version", PeerCompatibilityCheck.Of(committed, old), StringComparison.Ordinal);
        Assert.Equal(PeerCompatibilityCheck.Of(committed, old), PeerCompatibilityCheck.Of(old, committed));
    }

    [Fact]
    public void An_older_incarnation_cannot_reconnect()
    {
        KnownIncarnations lives = new();
        lives.Admit(HelloMessages.Of("b", 1));
        lives.Admit(HelloMessages.Of("b", 2));

        Assert.NotNull(lives.Admit(HelloMessages.Of("b", 1)));
        Assert.True(lives.HasEnded(new MemberId("b", 1)));
        Assert.Null(lives.Admit(HelloMessages.Of("b", 2)));
    }

    [Fact]
    public void One_name_at_two_addresses_and_two_names_at_one_address_are_rejected()
    {
        KnownIncarnations lives = new();
        lives.Admit(HelloMessages.Of("b", 1));

        Assert.Equal(
            "The node b is at http://b:5001/, but another node has the same name at http://x:5001/. If it has moved "
                + "there, remove it from the cluster and add it again.",
            lives.Admit(HelloMessages.Of("b", 2) with { Endpoint = HelloMessages.EndpointOf("x") }));
        Assert.Equal(
            "The node at http://b:5001/ was b before, and is x now.",
            lives.Admit(HelloMessages.Of("x", 1) with { Endpoint = HelloMessages.EndpointOf("b") }));
    }
}
