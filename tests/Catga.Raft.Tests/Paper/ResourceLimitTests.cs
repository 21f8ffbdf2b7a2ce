namespace Catga.Raft.Tests.Paper;

/// <summary>Every resource has a limit, and a request that exceeds it is rejected with the reason.</summary>
public sealed class ResourceLimitTests
{
    [Fact]
    public void A_setting_that_is_out_of_range_is_reported()
    {
        RaftSettings settings = new() { ElectionTimeout = TimeSpan.FromMilliseconds(50) };

        ArgumentException error = Assert.Throws<ArgumentException>(settings.Validate);

        Assert.StartsWith("ElectionTimeout must be at least three", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_heartbeat_interval_may_be_a_third_of_the_election_timeout()
    {
        TimeSpan electionTimeout = TimeSpan.FromMilliseconds(500);

        new RaftSettings { ElectionTimeout = electionTimeout, HeartbeatInterval = electionTimeout / 3 }.Validate();
    }

    [Fact]
    public void A_command_that_is_too_large_is_rejected_and_the_next_one_is_accepted()
    {
        ScriptedCluster cluster = Led(new RaftSettings { MaxCommandBytes = 4 });

        cluster.Step("a", new RaftInput.Propose(cluster.Now, [new Proposal(1, new byte[5]), new Proposal(2, new byte[4])]));

        Assert.Contains(
            cluster.EffectsOf("a"), effect => effect is RaftEffect.Refused { Id: 1, Reason: RefusalReason.TooLarge });
        Assert.Contains(cluster.EffectsOf("a"), effect => effect is RaftEffect.Accepted { Id: 2 });
    }

    [Fact]
    public void A_leader_with_lagging_followers_rejects_commands_before_its_memory_is_full()
    {
        ScriptedCluster cluster = Led(new RaftSettings { MaxCommandBytes = 100, MaxLogBytesInMemory = 1000 });

        for (int i = 0; i < 20; i++)
            cluster.Step("a", new RaftInput.Propose(cluster.Now, [new Proposal(i, new byte[100])]));

        int accepted = cluster.EffectsOf("a").Count(effect => effect is RaftEffect.Accepted);
        Assert.InRange(accepted, 1, 9);
        int refused = cluster.EffectsOf("a").Count(effect => effect is RaftEffect.Refused { Reason: RefusalReason.Busy });
        Assert.Equal(20, accepted + refused);
    }

    [Fact]
    public void An_unresponsive_follower_gets_at_most_the_maximum_number_of_appends_in_flight()
    {
        ScriptedCluster cluster = Led(new RaftSettings { MaxInFlightAppends = 3 });

        for (int i = 0; i < 20; i++)
            cluster.Propose("a");

        Assert.Equal(3, cluster.Waiting.Count(one => one.To == ScriptedCluster.Member("b") && one.Message is AppendEntries));
    }

    [Fact]
    public void Entries_evicted_from_memory_are_read_from_storage_for_a_lagging_follower()
    {
        ScriptedCluster cluster = Led(new RaftSettings { MaxCommandBytes = 100, MaxLogBytesInMemory = 400 });
        for (int i = 0; i < 10; i++)
        {
            cluster.Propose("a", new string('x', 100));
            cluster.Talk("ab");
        }

        cluster.Lose();
        cluster.Heartbeat("a");
        cluster.Talk("abc");

        Assert.Contains(cluster.EffectsOf("a"), effect => effect is RaftEffect.ReadEntries);
        Assert.Equal(cluster.LogOf("a"), cluster.LogOf("c"));
    }

    private static ScriptedCluster Led(RaftSettings settings)
    {
        ScriptedCluster cluster = new("abc", settings: settings);
        cluster.Elect("a", "bc");
        return cluster;
    }
}
