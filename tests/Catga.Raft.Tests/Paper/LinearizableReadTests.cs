namespace Catga.Raft.Tests.Paper;

/// <summary>Dissertation §6.4.</summary>
public sealed class LinearizableReadTests
{
    private readonly ScriptedCluster _cluster = new("abc");

    [Fact]
    public void A_leader_serves_a_read_once_a_quorum_has_acknowledged_a_later_round_6_4()
    {
        _cluster.Elect("a", "bc");

        _cluster.Step("a", new RaftInput.Read(_cluster.Now, ReadId: 7));
        Assert.False(IsAnswered("a", 7));
        _cluster.Talk("ab");

        Assert.True(IsAnswered("a", 7));
    }

    [Fact]
    public void An_acknowledgment_of_a_round_from_before_a_read_does_not_confirm_the_read_6_4()
    {
        _cluster.Elect("a", "bc");
        _cluster.Heartbeat("a");
        (MemberId, MemberId, RaftMessage Message) earlier = _cluster.Waiting.First(one => one.To == ScriptedCluster.Member("b"));
        _cluster.Step("a", new RaftInput.Read(_cluster.Now, ReadId: 7));
        _cluster.Lose();

        _cluster.Hear("b", "a", earlier.Message);
        _cluster.Talk("ab");

        Assert.False(IsAnswered("a", 7));
    }

    [Fact]
    public void A_new_leader_answers_no_read_before_an_entry_of_its_term_commits_6_4()
    {
        Assert.True(_cluster.Stand("a", "b"));
        long round = _cluster.Waiting.Select(one => one.Message).OfType<AppendEntries>().Max(beat => beat.Round);

        _cluster.Step("a", new RaftInput.Read(_cluster.Now, ReadId: 7));
        foreach (string follower in new[] { "b", "c" })
        {
            _cluster.Hear("a", follower, new AppendAccepted(
                new Term(1), round + 1, ScriptedCluster.ElectionTimeout, LogIndex.Zero));
        }

        Assert.False(IsAnswered("a", 7));
        _cluster.Talk("abc");
        Assert.True(IsAnswered("a", 7));
    }

    [Fact]
    public void A_follower_asks_the_leader_for_the_read_index_6_4()
    {
        _cluster.Elect("a", "bc");
        _cluster.Propose("a");
        _cluster.Talk("abc");

        _cluster.Step("b", new RaftInput.Read(_cluster.Now, ReadId: 8));
        _cluster.Talk("abc");

        List<RaftEffect> effects = [.. _cluster.EffectsOf("b")];
        int applied = effects.FindIndex(
            effect => effect is RaftEffect.Apply apply && apply.Entries[^1].Index == new LogIndex(2));
        Assert.InRange(applied, 0, effects.IndexOf(new RaftEffect.ReadReady(8)) - 1);
    }

    [Fact]
    public void A_read_on_a_follower_fails_if_the_leader_does_not_respond()
    {
        _cluster.Elect("a", "bc");
        _cluster.Heartbeat("a");
        _cluster.Talk("abc");
        _cluster.Step("b", new RaftInput.Read(_cluster.Now, ReadId: 8));
        _cluster.Lose();

        _cluster.TimeOut("b");

        Assert.Contains(_cluster.EffectsOf("b"), effect => effect is RaftEffect.Refused { Id: 8 });
    }

    [Fact]
    public void A_lease_lasts_nine_tenths_of_what_a_quorum_promised_from_when_the_round_was_opened_6_4_1()
    {
        _cluster.Elect("a", "bc");
        _cluster.Heartbeat("a");
        TimeSpan opened = _cluster.Now;

        _cluster.Pass(TimeSpan.FromMilliseconds(5));
        _cluster.Talk("ab");

        Assert.Equal(opened + (0.9 * ScriptedCluster.ElectionTimeout), _cluster.StatusOf("a").LeaseUntil);
    }

    [Fact]
    public void An_expired_lease_serves_no_read_even_if_no_timer_has_fired_6_4_1()
    {
        ScriptedCluster cluster = new("abc", settings: new RaftSettings { LeaseReads = true });
        cluster.Elect("a", "bc");
        cluster.Heartbeat("a");
        cluster.Talk("abc");

        cluster.Step("a", new RaftInput.Read(cluster.Now, ReadId: 1));
        cluster.Pass(0.95 * ScriptedCluster.ElectionTimeout);
        cluster.Step("a", new RaftInput.Read(cluster.Now, ReadId: 2));

        Assert.Contains(new RaftEffect.ReadReady(1), cluster.EffectsOf("a"));
        Assert.DoesNotContain(new RaftEffect.ReadReady(2), cluster.EffectsOf("a"));
    }

    private bool IsAnswered(string name, long readId) =>
        _cluster.EffectsOf(name).Contains(new RaftEffect.ReadReady(readId));
}
