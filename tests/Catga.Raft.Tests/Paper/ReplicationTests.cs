namespace Catga.Raft.Tests.Paper;

/// <summary>Raft §5.3, §5.4.2 and §7; dissertation §10.2.1.</summary>
public sealed class ReplicationTests
{
    [Fact]
    public void A_leader_sends_entries_before_it_writes_them_to_its_own_disk_10_2_1()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Elect("a", "bc");
        int before = cluster.EffectsOf("a").Count;

        cluster.Propose("a");

        List<RaftEffect> effects = [.. cluster.EffectsOf("a").Skip(before)];
        int written = effects.FindIndex(effect => effect is RaftEffect.PersistEntries);
        Assert.Equal(2, effects.Take(written).Count(effect => effect is RaftEffect.Send { Message: AppendEntries }));
    }

    [Fact]
    public void A_follower_persists_entries_before_it_acknowledges_them_5_3()
    {
        ScriptedCluster cluster = new("abc");

        cluster.Hear("b", "a", new AppendEntries(
            new Term(1), LogIndex.Zero, Term.Zero, [Entry(1, 1)], LogIndex.Zero, Round: 1));

        List<RaftEffect> effects = [.. cluster.EffectsOf("b")];
        int written = effects.FindIndex(effect => effect is RaftEffect.PersistEntries);
        int spoken = effects.FindIndex(effect => effect is RaftEffect.Send { Message: AppendAccepted });
        Assert.InRange(written, 0, spoken - 1);
    }

    [Fact]
    public void An_entry_on_a_quorum_is_committed_and_applied_everywhere_5_3()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Elect("a", "bc");

        cluster.Propose("a");
        cluster.Talk("abc");
        cluster.Heartbeat("a");
        cluster.Talk("abc");

        Assert.All("abc", name => Assert.Equal(2, cluster.AppliedBy(name.ToString()).Length));
    }

    [Fact]
    public void An_entry_on_only_the_leaders_disk_is_not_committed()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Elect("a", "bc");

        cluster.Propose("a");

        Assert.Equal(new LogIndex(1), cluster.StatusOf("a").CommitIndex);
    }

    [Fact]
    public void A_late_duplicate_of_an_old_message_does_not_truncate_the_log_5_3()
    {
        ScriptedCluster cluster = new("abc");
        AppendEntries first = new(new Term(1), LogIndex.Zero, Term.Zero, [Entry(1, 1)], LogIndex.Zero, Round: 1);
        cluster.Hear("b", "a", first);
        cluster.Hear("b", "a", new AppendEntries(
            new Term(1), new LogIndex(1), new Term(1), [Entry(2, 1)], LogIndex.Zero, Round: 1));

        cluster.Hear("b", "a", first);

        Assert.Equal(2, cluster.LogOf("b").Length);
    }

    [Fact]
    public void A_follower_commits_only_entries_that_the_message_confirms_5_3()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Hear("b", "a", new AppendEntries(
            new Term(1), LogIndex.Zero, Term.Zero, [Entry(1, 1), Entry(2, 1)], LogIndex.Zero, Round: 1));

        cluster.Hear("b", "c", new AppendEntries(
            new Term(2), new LogIndex(1), new Term(1), [], new LogIndex(2), Round: 1));

        Assert.Equal(new LogIndex(1), cluster.StatusOf("b").CommitIndex);
    }

    [Fact]
    public void A_follower_with_a_diverged_log_is_repaired_one_term_at_a_time_5_3()
    {
        // b has led terms 1 to 3 alone, with ten entries in each that nobody else has seen.
        ScriptedCluster cluster = new("abc");
        LogEntry[] astray = [.. Enumerable.Range(1, 30).Select(index => Entry(index, 1 + ((index - 1) / 10)))];
        cluster.Hear("b", "x", new AppendEntries(new Term(3), LogIndex.Zero, Term.Zero, astray, LogIndex.Zero, Round: 1));
        LogEntry[] rightful = [.. Enumerable.Range(1, 30).Select(index => Entry(index, index <= 5 ? 1 : 4))];
        AppendEntries right = new(new Term(4), LogIndex.Zero, Term.Zero, rightful, LogIndex.Zero, Round: 1);
        cluster.Hear("a", "x", right);
        cluster.Hear("c", "x", right);
        cluster.Lose();

        Assert.True(cluster.Stand("a", "c"));
        cluster.Heartbeat("a");
        int rejections = 0;
        while (cluster.Waiting.Any(one => one.To == ScriptedCluster.Member("b") || one.From == ScriptedCluster.Member("b")))
        {
            rejections += cluster.Waiting.Count(one => one.Message is AppendRejected);
            cluster.Talk("ab");
        }

        Assert.Equal(cluster.LogOf("a"), cluster.LogOf("b"));
        Assert.InRange(rejections, 0, 4);
    }

    [Fact]
    public void Figure_8_an_old_terms_entry_on_a_quorum_is_not_committed_by_counting_5_4_2()
    {
        Assert.Null(ScriptedSafetyScenarios.FigureEight(new RaftSafetyPolicy()));
    }

    private static LogEntry Entry(long index, long term) =>
        new() { Index = new LogIndex(index), Term = new Term(term), Kind = EntryKind.NoOp };
}
