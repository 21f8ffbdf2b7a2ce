namespace Catga.Raft.Tests.Paper;

/// <summary>
/// Scripted scenarios that are too rare for random simulation. Each shows why one rule is needed, and returns the
/// violation or null.
/// </summary>
internal static class ScriptedSafetyScenarios
{
    /// <summary>
    /// Raft's figure 8: an entry of an old term reaches a quorum under a leader of a new one, and may yet be
    /// overwritten.
    /// </summary>
    public static string? FigureEight(RaftSafetyPolicy rules)
    {
        ScriptedCluster cluster = new("abcde", rules);

        // (a) S1 leads and replicates index 2 to S2 only.
        cluster.Elect("a", "bcde");
        cluster.Propose("a", "old");
        cluster.Talk("ab");
        cluster.Lose();

        // (b) S1 crashes. S5 wins with S3 and S4, and writes another entry at index 2 without replicating it.
        Assert.True(cluster.Stand("e", "cd"));
        cluster.Lose();

        // (c) S5 is gone; S1 leads again, and its old entry reaches a quorum, but none of its new term does.
        Assert.True(cluster.Stand("a", "bcd"));
        Term newTerm = cluster["a"].Term;
        cluster.Lose();
        cluster.Hear("a", "b", new AppendAccepted(newTerm, 1, ScriptedCluster.ElectionTimeout, new LogIndex(2)));
        LogEntry old = cluster.LogOf("a")[1];
        cluster.Hear("c", "a", new AppendEntries(newTerm, new LogIndex(1), new Term(1), [old], LogIndex.Zero, Round: 1));
        cluster.Hear("a", "c", new AppendAccepted(newTerm, 1, ScriptedCluster.ElectionTimeout, new LogIndex(2)));
        bool isCommitted = cluster.AppliedBy("a").Contains(old);

        // (d) S1 is gone once more; S5 can still win with S3's and S4's votes, and overwrites index 2.
        bool wins = cluster.Stand("e", "bcd");
        return isCommitted && wins ? $"e leads without the committed {old}" : null;
    }

    /// <summary>a and c are candidates in the same term. b votes for a, restarts, and then gets c's request.</summary>
    /// <param name="writes">Determines what is actually written to the disks.</param>
    public static string? VoteOverARestart(Func<RaftEffect, RaftEffect> writes)
    {
        ScriptedCluster cluster = new("abc") { Writes = writes };
        cluster.TimeOut("c");
        cluster.Talk("bc", message => message is PreVoteRequest or PreVoteReply);
        cluster.Step("a", new RaftInput.TimerElapsed(cluster.Now));
        cluster.Talk("ab", message => message is not AppendEntries);
        Assert.Equal(RaftRole.Leader, cluster["a"].Role);

        cluster.Restart("b");
        cluster.Talk("bc", message => message is VoteRequest or VoteReply);

        return cluster["c"].Role == RaftRole.Leader && cluster["c"].Term == cluster["a"].Term
            ? $"a and c both lead term {cluster["a"].Term}"
            : null;
    }

    /// <summary>
    /// An entry is on a and b, which is a quorum, and c lacks it. Then b loses its disk, and a is unreachable.
    /// </summary>
    /// <param name="incarnation">The incarnation with which b restarts. Its first one is 1.</param>
    public static string? EmptyReturn(ulong incarnation)
    {
        ScriptedCluster cluster = new("abc");
        cluster.Elect("a", "bc");
        cluster.Propose("a");
        cluster.Talk("ab");
        LogEntry committed = cluster.AppliedBy("a")[^1];

        cluster.RestartEmpty("b", incarnation);
        bool wins = cluster.Stand("c", "b");

        return wins && !cluster.LogOf("c").Contains(committed) ? $"c leads without the committed {committed}" : null;
    }

    /// <summary>
    /// There are four voters. a promotes e, and only these two see the change. b wins with c and d, and immediately
    /// tries to remove a, which b and c can commit alone. Then a wins with d and e, a quorum of its five voters, and
    /// lacks the committed entry.
    /// </summary>
    public static string? MembersOverTwoTerms(RaftSafetyPolicy rules)
    {
        ScriptedCluster cluster = new("abcd", rules);
        cluster.Lead("a", "bcd");
        cluster.Add("e");
        cluster.Change("a", new MembershipChange.AddLearner(ScriptedCluster.Member("e")), "abcde");
        cluster.Change("a", new MembershipChange.Promote(ScriptedCluster.Member("e")), "ae");

        // c follows b, but its disk is busy, so nothing of b's term is committed yet.
        Assert.True(cluster.Stand("b", "cd"));
        AppendEntries first = cluster.Waiting.Select(one => one.Message).OfType<AppendEntries>().Last();
        cluster.Hear("b", "c", new PingReply(first.Term, first.Round, ScriptedCluster.ElectionTimeout));
        cluster.Change("b", new MembershipChange.Remove(ScriptedCluster.Member("a")), "bc", losesEarlier: false);
        LogEntry[] committed = cluster.AppliedBy("b");
        bool isCommitted = cluster.StatusOf("b").CommitIndex == cluster.StatusOf("b").LastIndex;

        bool wins = cluster.Stand("a", "de");
        return isCommitted && wins && committed.Except(cluster.LogOf("a")).FirstOrDefault() is { } lost
            ? $"a leads without the committed {lost}"
            : null;
    }

    /// <summary>
    /// b gets the leader's heartbeats, and c doesn't. With b's vote, c would lead while a's lease still relies on b's
    /// promise.
    /// </summary>
    public static string? VoteWithinALease(RaftSafetyPolicy rules)
    {
        ScriptedCluster cluster = new("abc", rules);
        cluster.Elect("a", "bc");
        for (int i = 0; i < 12; i++)
        {
            cluster.Heartbeat("a");
            cluster.Talk("ab");
            cluster.Lose();
        }

        cluster.Step("c", new RaftInput.TimerElapsed(cluster.Now));
        cluster.Talk("bc");

        bool otherLeads = cluster.EffectsOf("c").Any(effect => effect is RaftEffect.BecameLeader);
        return otherLeads && cluster.StatusOf("a").LeaseUntil > cluster.Now
            ? "c speaks for the cluster while a trusts its lease"
            : null;
    }

    /// <summary>
    /// Heartbeats reach b late, so b makes longer promises, and a's lease becomes longer. Then b restarts, and c, which
    /// has received no heartbeat, requests its vote.
    /// </summary>
    /// <param name="writes">Determines what is actually written to the disks.</param>
    public static string? VoteAfterARestart(Func<RaftEffect, RaftEffect> writes)
    {
        ScriptedCluster cluster = new("abc") { Writes = writes };
        cluster.Elect("a", "bc");
        for (int i = 1; i <= 4; i++)
        {
            cluster.Heartbeat("a");
            cluster.Pass(TimeSpan.FromMilliseconds(10 * i));
            cluster.Talk("ab");
            cluster.Lose();
        }

        cluster.Restart("b");
        cluster.Pass(ScriptedCluster.ElectionTimeout);
        cluster.Step("c", new RaftInput.TimerElapsed(cluster.Now));
        cluster.Talk("bc");

        bool otherLeads = cluster.EffectsOf("c").Any(effect => effect is RaftEffect.BecameLeader);
        return otherLeads && cluster.StatusOf("a").LeaseUntil > cluster.Now
            ? "c speaks for the cluster while a trusts its lease"
            : null;
    }

    /// <summary>
    /// c catches up from a snapshot, and then completes the quorum for an entry that b lacks. Then the network delivers
    /// a duplicate of the snapshot.
    /// </summary>
    public static string? SnapshotAfterAppends(RaftSafetyPolicy rules)
    {
        ScriptedCluster cluster = new("abc", rules, new RaftSettings { EntriesKeptBehindSnapshot = 0 });
        cluster.Elect("a", "bc");
        cluster.Propose("a");
        cluster.Talk("ab");
        cluster.Lose();
        cluster.TakeSnapshot("a", [1, 2, 3]);
        cluster.Heartbeat("a");
        cluster.Talk("ac", message => message is not SnapshotChunk);
        RaftMessage snapshot = Assert.Single(cluster.Waiting, one => one.Message is SnapshotChunk).Message;
        cluster.Talk("ac");

        cluster.Propose("a");
        cluster.Talk("ac");
        LogEntry committed = cluster.AppliedBy("a")[^1];
        Assert.Contains(committed, cluster.LogOf("c"));
        cluster.Hear("c", "a", snapshot);

        bool wins = cluster.Stand("b", "c");
        return wins && !cluster.LogOf("b").Contains(committed) ? $"b leads without the committed {committed}" : null;
    }
}
