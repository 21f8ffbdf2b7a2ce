namespace Catga.Raft.Tests.Paper;

/// <summary>Raft §7.</summary>
public sealed class SnapshotTests
{
    private static readonly byte[] Content = [.. Enumerable.Range(0, 100).Select(number => (byte)number)];
    private readonly ScriptedCluster _cluster = new("abc", settings: new RaftSettings
    {
        SnapshotChunkBytes = 30,
        EntriesKeptBehindSnapshot = 0,
    });

    public SnapshotTests()
    {
        _cluster.Elect("a", "b");
        for (int i = 0; i < 5; i++)
            _cluster.Propose("a");
        _cluster.Talk("ab");
        _cluster.Heartbeat("a");
        _cluster.Talk("ab");
        _cluster.Lose();
    }

    [Fact]
    public void A_follower_behind_the_start_of_the_log_gets_the_snapshot_in_chunks_and_then_the_log_7()
    {
        _cluster.TakeSnapshot("a", Content);
        _cluster.Propose("a");

        _cluster.Heartbeat("a");
        _cluster.Talk("abc");

        Assert.Equal(Content, _cluster.SnapshotOf("c"));
        Assert.Equal(4, _cluster.EffectsOf("c").Count(effect => effect is RaftEffect.WriteSnapshot));
        Assert.Equal(new LogIndex(7), Assert.Single(_cluster.LogOf("c")).Index);
    }

    [Fact]
    public void A_follower_persists_a_snapshot_before_it_acknowledges_it_7()
    {
        _cluster.TakeSnapshot("a", Content);
        _cluster.Heartbeat("a");
        _cluster.Talk("abc");

        List<RaftEffect> effects = [.. _cluster.EffectsOf("c")];
        int installed = effects.FindIndex(effect => effect is RaftEffect.InstallSnapshot);
        int spoken = effects.FindIndex(
            effect => effect is RaftEffect.Send { Message: SnapshotReply { Installed: true } });
        Assert.InRange(installed, 0, spoken - 1);
    }

    [Fact]
    public void A_late_snapshot_does_not_remove_later_entries_7()
    {
        SnapshotPoint early = new(new LogIndex(2), new Term(1), _cluster.First);

        _cluster.Hear("b", "a", new SnapshotChunk(new Term(1), early, 0, Content, IsLast: true, Round: 1));

        Assert.Equal(6, _cluster.LogOf("b").Length);
        Assert.DoesNotContain(_cluster.EffectsOf("b"), effect => effect is RaftEffect.InstallSnapshot);
        Assert.Contains(_cluster.Waiting, one => one.Message is SnapshotReply { Installed: true });
    }

    [Fact]
    public void A_duplicate_snapshot_does_not_remove_a_committed_entry_from_its_quorum_7()
    {
        Assert.Null(ScriptedSafetyScenarios.SnapshotAfterAppends(new RaftSafetyPolicy()));
    }

    [Fact]
    public void A_newer_snapshot_begins_from_its_first_byte()
    {
        SnapshotPoint first = new(new LogIndex(3), new Term(1), _cluster.First);
        SnapshotPoint second = new(new LogIndex(4), new Term(1), _cluster.First);
        _cluster.Hear("c", "a", new SnapshotChunk(
            new Term(1), first, 0, Content.AsMemory(0, 30), IsLast: false, Round: 1));

        _cluster.Hear("c", "a", new SnapshotChunk(
            new Term(1), second, 30, Content.AsMemory(30), IsLast: true, Round: 1));

        Assert.DoesNotContain(_cluster.EffectsOf("c"), effect => effect is RaftEffect.InstallSnapshot);
        Assert.Contains(_cluster.Waiting, one => one.Message is SnapshotReply { Installed: false, NextOffset: 0 });
    }

    [Fact]
    public void A_follower_that_starts_an_election_keeps_the_chunks_that_it_has()
    {
        _cluster.TakeSnapshot("a", Content);
        _cluster.Heartbeat("a");
        _cluster.Talk("ac", message => message is not SnapshotChunk { Offset: >= 60 });

        _cluster.Step("c", new RaftInput.TimerElapsed(_cluster.Now + (2 * ScriptedCluster.ElectionTimeout)));
        _cluster.Pass(2 * ScriptedCluster.ElectionTimeout);
        _cluster.Talk("ac", message => message is SnapshotChunk);

        Assert.Equal(Content, _cluster.SnapshotOf("c"));
    }

    [Fact]
    public void A_leader_does_not_keep_its_log_for_a_follower_that_receives_nothing()
    {
        _cluster.TakeSnapshot("a", Content);
        _cluster.Heartbeat("a");
        _cluster.Talk("ac", message => message is not SnapshotChunk { Offset: >= 30 });
        _cluster.Propose("a");
        _cluster.Talk("ab");

        _cluster.TakeSnapshot("a", Content);

        Assert.Equal(new LogIndex(7), _cluster["a"].Log.Start);
    }

    [Theory]
    [InlineData(false, 6)]
    [InlineData(true, 7)]
    public void A_leader_keeps_its_log_for_a_transfer_unless_the_follower_loses_its_chunks(bool restarts, long logStart)
    {
        ScriptedCluster cluster = new("abc", settings: new RaftSettings
        {
            SnapshotChunkBytes = 100,
            MaxBytesPerAppend = 100,
            MaxInFlightAppends = 1,
            EntriesKeptBehindSnapshot = 0,
        });
        cluster.Elect("a", "b");
        for (int i = 0; i < 5; i++)
            cluster.Propose("a");
        cluster.Heartbeat("a");
        cluster.Talk("ab");
        cluster.Lose();
        cluster.TakeSnapshot("a", new byte[1000]);
        cluster.Heartbeat("a");
        cluster.Talk("abc", message => message is not SnapshotChunk { Offset: 900 });
        if (restarts)
        {
            cluster.Restart("c");
            cluster.Talk("ac", message => message is SnapshotChunk { Offset: 900 } or SnapshotReply);
        }

        cluster.Propose("a");
        cluster.Talk("ab");
        cluster.TakeSnapshot("a", new byte[1000]);

        Assert.Equal(new LogIndex(logStart), cluster["a"].Log.Start);
    }

    [Fact]
    public void A_lost_snapshot_chunk_is_sent_again()
    {
        _cluster.TakeSnapshot("a", Content);
        _cluster.Heartbeat("a");
        _cluster.Talk("ac", message => message is not SnapshotChunk { Offset: 60 });
        _cluster.Lose();

        for (int i = 0; i < 3; i++)
        {
            _cluster.Heartbeat("a");
            _cluster.Talk("abc");
        }

        Assert.Equal(Content, _cluster.SnapshotOf("c"));
    }
}
