using Catga.Raft.Tests.Simulation.Disks;

namespace Catga.Raft.Tests.Paper;

/// <summary>A node comes back with an older copy of its disk, and lacks entries that it has acknowledged.</summary>
public sealed class StaleDiskTests
{
    [Fact]
    public void After_a_reminder_a_restored_node_votes_for_no_candidate_that_lacks_its_acknowledged_entries()
    {
        ScriptedCluster cluster = new("abc");
        Restore(cluster, "b");
        cluster.Connect("a", "b");
        cluster.Talk("ab", message => message is Reminder);

        Assert.False(cluster.Stand("c", "b"));
        Assert.False(cluster.Stand("b", "c"));
        Assert.True(cluster.Stand("a", "b"));
    }

    [Fact]
    public void A_restored_node_remembers_over_a_restart_that_it_lacks_entries()
    {
        ScriptedCluster cluster = new("abc");
        Restore(cluster, "b");
        cluster.Connect("a", "b");
        cluster.Talk("ab", message => message is Reminder);

        cluster.Restart("b");

        Assert.False(cluster.Stand("c", "b"));
    }

    [Fact]
    public void A_restored_node_catches_up_from_the_current_leader_and_votes_again()
    {
        ScriptedCluster cluster = new("abc");
        LogEntry[] before = Restore(cluster, "b");
        cluster.Connect("a", "b");
        cluster.Talk("ab");
        cluster.Heartbeat("a");
        cluster.Talk("ab");

        Assert.Equal(before, cluster.LogOf("b"));
        Assert.False(cluster["b"].LacksEntries);
        Assert.True(cluster.Stand("b", "c"));
    }

    [Fact]
    public void A_reminder_has_no_effect_on_a_node_that_has_all_entries()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");
        cluster.Propose("a");
        cluster.Talk("ab");

        cluster.Connect("a", "b");
        cluster.Talk("ab", message => message is Reminder);

        Assert.DoesNotContain(cluster.EffectsOf("b"), effect => effect is RaftEffect.FoundOutdated);
        Assert.False(cluster["b"].LacksEntries);
    }

    /// <summary>
    /// No node could detect the older copy: b and c have continued without the entry that a and b had committed. a has
    /// higher terms, so its log appears more up to date than theirs.
    /// </summary>
    [Fact]
    public void A_node_whose_committed_entries_were_replaced_stops_before_it_could_lead_the_others()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");
        PersistedStateModel oldB = cluster.CopyDisk("b");
        PersistedStateModel oldC = cluster.CopyDisk("c");
        StandInVain(cluster, "a", "b");
        StandInVain(cluster, "a", "b");
        Assert.True(cluster.Stand("a", "b"));
        cluster.Talk("ab");
        cluster.Propose("a", "lost");
        cluster.Talk("ab");
        cluster.RestartWith("b", oldB);
        cluster.RestartWith("c", oldC);
        cluster.Restart("a");
        Assert.True(cluster.Stand("b", "c"));
        cluster.Talk("bc");
        cluster.Heartbeat("b");
        cluster.Talk("bc");

        Assert.Throws<ReplacedEntriesException>(() => cluster.Stand("a", "bc"));

        Assert.True(cluster.Stand("b", "c"));
    }

    [Fact]
    public void A_restarted_node_whose_committed_entries_are_to_be_replaced_stops()
    {
        ScriptedCluster cluster = new("abc");
        cluster.Lead("a", "bc");
        PersistedStateModel old = cluster.CopyDisk("b");
        cluster.Propose("a", "lost");
        cluster.Talk("ab");
        cluster.Propose("a", "written after the first was committed");
        cluster.Talk("ab");
        cluster.RestartWith("b", old);
        cluster.Restart("a");
        Assert.True(cluster.Stand("b", "c"));
        cluster.Lose();
        cluster.Heartbeat("b");

        Assert.Throws<ReplacedEntriesException>(() => cluster.Talk("ab"));
    }

    [Fact]
    public void A_node_that_starts_with_a_log_leaves_a_gap_between_the_terms()
    {
        ScriptedCluster cluster = new("abc", settings: new RaftSettings { MaxTermStepAfterStart = 1000 });
        cluster.Lead("a", "bc");
        Assert.Equal(new Term(1), cluster["a"].Term);
        cluster.Restart("b");

        Assert.True(cluster.Stand("b", "c"));

        Assert.InRange(cluster["b"].Term.Value, 3, 1001);
    }

    /// <summary>Raises the term by one with a failed election, in which the other node's vote is lost.</summary>
    private static void StandInVain(ScriptedCluster cluster, string name, string voter)
    {
        Term term = cluster[name].Term;
        while (cluster[name].Term == term)
        {
            cluster.Lose();
            cluster.TimeOut(name);
            cluster.Talk(name + voter, message => message is PreVoteRequest or PreVoteReply);
        }
    }

    /// <summary>a and the node commit an entry that c doesn't get. The node then restarts with an older disk.</summary>
    /// <returns>The log that the node has acknowledged.</returns>
    private static LogEntry[] Restore(ScriptedCluster cluster, string name)
    {
        cluster.Lead("a", "bc");
        PersistedStateModel copy = cluster.CopyDisk(name);
        cluster.Propose("a");
        cluster.Talk("a" + name);
        cluster.Lose();
        LogEntry[] acknowledged = cluster.LogOf(name);
        cluster.RestartWith(name, copy);
        return acknowledged;
    }
}
