namespace Catga.Raft.Tests.Paper;

/// <summary>
/// What a follower promises its leader, and how the leader relies on it: dissertation §4.2.3, §6.2 and §6.4.1.
/// </summary>
public sealed class LeaderLeaseTests
{
    private static readonly TimeSpan LongestPromise = 5 * ScriptedCluster.ElectionTimeout;
    private static readonly TimeSpan Late = TimeSpan.FromMilliseconds(100);

    private readonly ScriptedCluster _cluster = new("abc");

    public LeaderLeaseTests() => _cluster.Elect("a", "bc");

    [Fact]
    public void Late_heartbeats_let_a_lease_last_up_to_five_election_timeouts()
    {
        TimeSpan opened = DeliverHeartbeats(count: 3, Late);

        Assert.Equal(opened + (0.9 * LongestPromise), _cluster.StatusOf("a").LeaseUntil);
    }

    [Fact]
    public void Nodes_that_are_slow_after_their_start_let_the_first_lease_last_as_long_as_on_a_busy_machine()
    {
        ScriptedCluster cluster = new(
            "abc", settings: new RaftSettings { ElectionTimeout = ScriptedCluster.ElectionTimeout, IsSlowAfterStart = true });
        cluster.Elect("a", "bc");

        cluster.Heartbeat("a");
        TimeSpan opened = cluster.Now;
        cluster.Talk("ab");

        TimeSpan? lease = cluster.StatusOf("a").LeaseUntil;
        Assert.InRange(lease!.Value, opened + (0.8 * LongestPromise), opened + (0.9 * LongestPromise));
    }

    /// <summary>The former leader knows that it was running, so its messages must have arrived too late.</summary>
    [Fact]
    public void A_leader_that_was_replaced_makes_the_longest_promise_to_the_next_one()
    {
        _cluster.Elect("b", "c");

        _cluster.Heartbeat("b");
        TimeSpan opened = _cluster.Now;
        _cluster.Talk("ab");

        Assert.Equal(opened + (0.9 * LongestPromise), _cluster.StatusOf("b").LeaseUntil);
    }

    [Fact]
    public void A_leader_steps_down_only_after_the_promises_of_its_quorum_expire()
    {
        TimeSpan opened = DeliverHeartbeats(count: 3, Late);

        _cluster.Pass(opened + LongestPromise - _cluster.Now - TimeSpan.FromMilliseconds(1));
        _cluster.Step("a", new RaftInput.TimerElapsed(_cluster.Now));
        Assert.Equal(RaftRole.Leader, _cluster["a"].Role);

        _cluster.Pass(TimeSpan.FromMilliseconds(1));
        _cluster.Step("a", new RaftInput.TimerElapsed(_cluster.Now));
        Assert.Equal(RaftRole.Follower, _cluster["a"].Role);
    }

    [Fact]
    public void After_30_seconds_without_a_delay_a_promise_is_one_election_timeout_again()
    {
        DeliverHeartbeats(count: 3, Late);

        TimeSpan opened = DeliverHeartbeats(count: 1000, TimeSpan.Zero);

        Assert.Equal(opened + (0.9 * ScriptedCluster.ElectionTimeout), _cluster.StatusOf("a").LeaseUntil);
    }

    [Fact]
    public void A_lease_ends_with_the_promise_of_a_follower_whose_timeout_is_much_shorter()
    {
        DeliverHeartbeats(count: 3, Late);
        _cluster.Heartbeat("a");
        long round = _cluster.Waiting.Select(one => one.Message).OfType<AppendEntries>().Max(beat => beat.Round);

        foreach (string follower in new[] { "b", "c" })
        {
            _cluster.Hear("a", follower, new AppendAccepted(
                new Term(1), round, Promise: TimeSpan.FromMilliseconds(20), LogIndex.Zero));
        }

        Assert.Equal(_cluster.Now + TimeSpan.FromMilliseconds(18), _cluster.StatusOf("a").LeaseUntil);
    }

    [Fact]
    public void A_restarted_node_does_not_vote_until_any_earlier_promise_has_expired()
    {
        DeliverHeartbeats(count: 3, Late);
        _cluster.Restart("b");

        _cluster.Pass(LongestPromise - TimeSpan.FromMilliseconds(1));
        Assert.False(VotesFor("c"));

        _cluster.Pass(TimeSpan.FromMilliseconds(1));
        Assert.True(VotesFor("c"));
    }

    [Fact]
    public void Without_delays_a_restarted_node_may_vote_after_one_election_timeout()
    {
        DeliverHeartbeats(count: 3, TimeSpan.Zero);
        _cluster.Restart("b");

        _cluster.Pass(ScriptedCluster.ElectionTimeout);

        Assert.True(VotesFor("c"));
    }

    [Fact]
    public void A_node_that_never_followed_a_leader_may_vote_immediately_at_startup()
    {
        ScriptedCluster cluster = new("abc");

        cluster.Hear("b", "a", new VoteRequest(new Term(1), LogIndex.Zero, Term.Zero, ByTransfer: false));

        Assert.Contains(cluster.Waiting, one => one.Message is VoteReply { Granted: true });
    }

    /// <summary>The leader sends heartbeats, and each arrives after a delay.</summary>
    /// <returns>When the leader opened the last round.</returns>
    private TimeSpan DeliverHeartbeats(int count, TimeSpan delay)
    {
        TimeSpan opened = _cluster.Now;
        for (int i = 0; i < count; i++)
        {
            _cluster.Heartbeat("a");
            opened = _cluster.Now;
            _cluster.Pass(delay);
            _cluster.Talk("abc");
        }

        return opened;
    }

    private bool VotesFor(string candidate)
    {
        _cluster.Hear("b", candidate, new VoteRequest(new Term(2), new LogIndex(9), new Term(1), ByTransfer: false));
        return _cluster.Waiting.Any(one => one.Message is VoteReply { Granted: true });
    }
}
