namespace Catga.Raft.Tests.Paper;

/// <summary>After any membership change, the running members still form a majority.</summary>
public sealed class MembershipQuorumTests
{
    private const string Names = "abcde";

    /// <summary>Every cluster of up to five voters, with every set of living members that includes the leader.</summary>
    public static TheoryData<string, string> Clusters()
    {
        TheoryData<string, string> clusters = [];
        for (int size = 1; size <= Names.Length; size++)
        {
            for (int alive = 1; alive < 1 << size; alive += 2)
            {
                string living = new([.. Names[..size].Where((_, place) => (alive & (1 << place)) != 0)]);
                if (living.Length > size / 2)
                    clusters.Add(Names[..size], living);
            }
        }

        return clusters;
    }

    [Theory]
    [MemberData(nameof(Clusters))]
    public void After_every_accepted_change_the_living_members_can_elect_a_leader(string members, string living)
    {
        foreach (MembershipChange change in ChangesOf(members))
        {
            ScriptedCluster cluster = LedByA(members, living);

            cluster.Change("a", change, living);

            Assert.True(CanElect(cluster, living), $"{living} of {members} have no leader after {change}.");
        }
    }

    [Theory]
    [InlineData("abc", "ab", "a")]
    [InlineData("abc", "ab", "b")]
    [InlineData("abcde", "abc", "c")]
    public void A_living_member_is_not_removed_while_its_vote_is_needed(string members, string living, string member)
    {
        ScriptedCluster cluster = LedByA(members, living);

        cluster.Change("a", new MembershipChange.Remove(ScriptedCluster.Member(member)), "");

        Assert.Equal(
            RefusalReason.WouldLoseQuorum, cluster.EffectsOf("a").OfType<RaftEffect.Refused>().LastOrDefault()?.Reason);
    }

    [Theory]
    [InlineData("abc", "ab", "c")]
    [InlineData("abcd", "abc", "d")]
    [InlineData("ab", "ab", "a")]
    [InlineData("abcd", "abc", "b")]
    public void A_member_whose_vote_is_not_needed_can_be_removed(string members, string living, string member)
    {
        ScriptedCluster cluster = LedByA(members, living);

        cluster.Change("a", new MembershipChange.Remove(ScriptedCluster.Member(member)), living);

        Assert.DoesNotContain(cluster.EffectsOf("a"), effect => effect is RaftEffect.Refused);
        string remaining = living.Replace(member, "", StringComparison.Ordinal);
        Assert.DoesNotContain(ScriptedCluster.Member(member), cluster.StatusOf(remaining[..1]).Configuration.Voters);
    }

    private static IEnumerable<MembershipChange> ChangesOf(string members)
    {
        foreach (MemberId member in members.Select(name => ScriptedCluster.Member(name.ToString())))
        {
            yield return new MembershipChange.Remove(member);
            yield return new MembershipChange.Demote(member);
            yield return new MembershipChange.Replace(member, new MemberId(member.Node.Value, 2));
        }

        yield return new MembershipChange.AddLearner(ScriptedCluster.Member("f"));
        yield return new MembershipChange.RaiseFeatureLevel(2);
    }

    /// <summary>
    /// Creates a cluster that the first member leads, after the promises of the failed members expire.
    /// </summary>
    private static ScriptedCluster LedByA(string members, string living)
    {
        ScriptedCluster cluster = new(members);
        cluster.Lead("a", members[1..]);
        for (TimeSpan end = cluster.Now + (5 * ScriptedCluster.ElectionTimeout); cluster.Now <= end;)
        {
            cluster.Heartbeat("a");
            cluster.Talk(living);
        }

        cluster.Lose();
        Assert.Equal(RaftRole.Leader, cluster["a"].Role);
        return cluster;
    }

    private static bool CanElect(ScriptedCluster cluster, string living)
    {
        if (living.Any(name => cluster[name.ToString()].Role == RaftRole.Leader && Commits(cluster, name, living)))
            return true;
        return living.Any(name => cluster.Stand(name.ToString(), living) && Commits(cluster, name, living));
    }

    private static bool Commits(ScriptedCluster cluster, char leader, string living)
    {
        cluster.Heartbeat(leader.ToString());
        cluster.Talk(living);
        cluster.Propose(leader.ToString());
        cluster.Talk(living);
        RaftStatus status = cluster.StatusOf(leader.ToString());
        return status.Role == RaftRole.Leader && status.CommitIndex == status.LastIndex;
    }
}
