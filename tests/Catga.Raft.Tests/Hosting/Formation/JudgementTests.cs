using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Tests.Hosting.Formation;

public sealed class JudgementTests
{
    private static readonly PeerHello A = Hellos.Of("a", 1);

    [Fact]
    public void Equal_lists_are_fine() => Assert.Null(PeerCheck.Of(A, Hellos.Of("b", 1)));

    [Fact]
    public void Different_lists_are_refused_and_both_are_named()
    {
        string? reason = PeerCheck.Of(A, Hellos.Of("b", 1, bootstrap: ["a", "b"]));

        Assert.Equal(
            "a is configured with the members http://a:5001, http://b:5001, http://c:5001; "
            + "b with http://a:5001, http://b:5001.",
            reason);
    }

    [Fact]
    public void Different_lists_do_not_matter_once_there_is_a_cluster()
    {
        Founding founding = FoundingRules.First([A, Hellos.Of("b", 1), Hellos.Of("c", 1)]);

        Assert.Null(PeerCheck.Of(A with { Founding = founding }, Hellos.Of("d", 1, bootstrap: "d")));
    }

    [Fact]
    public void Different_clusters_are_refused_and_both_are_named()
    {
        Founding one = FoundingRules.First([A, Hellos.Of("b", 1), Hellos.Of("c", 1)]);
        Founding other = FoundingRules.First([A, Hellos.Of("b", 2), Hellos.Of("c", 1)]);

        string? reason = PeerCheck.Of(A with { Founding = one }, Hellos.Of("b", 2) with { Founding = other });

        Assert.Equal($"a belongs to the cluster {one.Id}, b to {other.Id}.", reason);
    }

    [Fact]
    public void Its_own_name_at_another_place_is_refused() =>
        Assert.Equal(
            "The nodes at http://a:5001/ and http://x:5001/ have the same name, a.",
            PeerCheck.Of(A, A with { Endpoint = Hellos.EndpointOf("x") }));

    [Fact]
    public void Whoever_is_too_old_is_refused_on_both_sides()
    {
        PeerHello old = Hellos.Of("b", 1);
        PeerHello committed = A with { SupportedFeatureLevel = 2, CommittedFeatureLevel = 2 };

        Assert.Contains("b needs a newer version", PeerCheck.Of(committed, old), StringComparison.Ordinal);
        Assert.Equal(PeerCheck.Of(committed, old), PeerCheck.Of(old, committed));
    }

    [Fact]
    public void An_older_life_does_not_come_back()
    {
        KnownIncarnations lives = new();
        lives.Admit(Hellos.Of("b", 1));
        lives.Admit(Hellos.Of("b", 2));

        Assert.NotNull(lives.Admit(Hellos.Of("b", 1)));
        Assert.True(lives.HasEnded(new MemberId("b", 1)));
        Assert.Null(lives.Admit(Hellos.Of("b", 2)));
    }

    [Fact]
    public void One_name_at_two_places_and_two_names_at_one_place_are_refused()
    {
        KnownIncarnations lives = new();
        lives.Admit(Hellos.Of("b", 1));

        Assert.Equal(
            "The node b is at http://b:5001/, but another node has the same name at http://x:5001/. If it has moved "
                + "there, remove it from the cluster and add it again.",
            lives.Admit(Hellos.Of("b", 2) with { Endpoint = Hellos.EndpointOf("x") }));
        Assert.Equal(
            "The node at http://b:5001/ was b before, and is x now.",
            lives.Admit(Hellos.Of("x", 1) with { Endpoint = Hellos.EndpointOf("b") }));
    }
}
