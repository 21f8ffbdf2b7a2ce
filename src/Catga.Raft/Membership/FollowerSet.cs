using Catga.Raft.Identity;

namespace Catga.Raft.Membership;

/// <summary>The progress of all members except the leader, and what a quorum of the voters has reached.</summary>
internal sealed class FollowerSet(MemberId self)
{
    private readonly List<FollowerProgress> _all = [];

    // The progress of each voter; null for the leader itself. It is kept because every step asks for a quorum.
    private FollowerProgress?[] _voters = [];

    public IReadOnlyList<FollowerProgress> All => _all;

    public FollowerProgress? Find(MemberId member)
    {
        foreach (FollowerProgress follower in _all)
        {
            if (follower.Member == member)
                return follower;
        }

        return null;
    }

    /// <summary>Applies a new configuration: adds new members, and removes former ones.</summary>
    public void Adopt(ClusterConfiguration configuration, Func<MemberId, FollowerProgress> begin)
    {
        _all.RemoveAll(one => !configuration.IsVoter(one.Member) && !configuration.IsLearner(one.Member));
        foreach (MemberId member in configuration.Members)
        {
            if (member != self && Find(member) is null)
                _all.Add(begin(member));
        }

        _voters = [.. System.Linq.Enumerable.Select(configuration.Voters, Find)];
    }

    /// <summary>
    /// Returns the highest value that more than half of the voters have reached. The leader's own value counts only if
    /// it is a voter (dissertation §4.2.2).
    /// </summary>
    public long ReachedByQuorum(Func<FollowerProgress, long> value, long own)
    {
        Span<long> values = stackalloc long[_voters.Length];
        for (int i = 0; i < values.Length; i++)
            values[i] = _voters[i] is { } follower ? value(follower) : own;
        return Quorum.Reached(values);
    }
}

/// <summary>What the leader knows about the log of one follower.</summary>
internal sealed class FollowerProgress(MemberId member, LogIndex next, int maxInFlight)
{
    private readonly Queue<(LogIndex Last, long Round)> _inFlight = new();

    public MemberId Member => member;

    public ProgressState State { get; private set; }

    /// <summary>The last entry that is known to be durable on the follower and equal to the leader's.</summary>
    public LogIndex Match { get; private set; }

    public LogIndex Next { get; private set; } = next;

    /// <summary>The last round that the follower replied to. See <see cref="Reads.HeartbeatRoundTracker"/>.</summary>
    public long AnsweredRound { get; private set; }

    /// <summary>The time when the leader opened that round, on its own clock.</summary>
    public TimeSpan AnsweredRoundAt { get; private set; }

    /// <summary>How long after that round the follower votes for no other node. Zero before the first reply.</summary>
    public TimeSpan Promise { get; private set; }

    /// <summary>The time until which the follower votes for no other node, on the leader's clock.</summary>
    public TimeSpan PromisedUntil => AnsweredRoundAt + Promise;

    /// <summary>True while entries or a part of the snapshot are read from the disk for this follower.</summary>
    public bool AwaitsDisk { get; set; }

    /// <summary>The snapshot that is being sent; null in the other states.</summary>
    public LogIndex? SnapshotIndex { get; private set; }

    /// <summary>The offset in the snapshot that the follower needs next.</summary>
    public long SnapshotOffset { get; set; }

    /// <summary>The round in which the last part of the snapshot was sent.</summary>
    public long ChunkRound { get; set; }

    /// <summary>True if another message may be sent before the next reply arrives.</summary>
    public bool MaySend => !AwaitsDisk && State switch
    {
        ProgressState.Probing => _inFlight.Count == 0,
        ProgressState.Replicating => _inFlight.Count < maxInFlight,
        _ => false,
    };

    /// <summary>Records a reply. Its promise counts from the time when the round was opened.</summary>
    public void Answered(long round, TimeSpan openedAt, TimeSpan promise)
    {
        if (round <= AnsweredRound)
            return;

        (AnsweredRound, AnsweredRoundAt, Promise) = (round, openedAt, promise);
    }

    public void Sent(LogIndex last, long round)
    {
        _inFlight.Enqueue((last, round));
        Next = last.Next;
    }

    public void Accepted(LogIndex match)
    {
        if (match == LogIndex.Zero)
            return; // The reply only shows that the node follows.

        Match = LogIndex.Max(Match, match);
        if (State == ProgressState.Probing || Match >= SnapshotIndex)
            Replicate();
        Next = LogIndex.Max(Next, Match.Next);
        while (_inFlight.TryPeek(out (LogIndex Last, long Round) sent) && sent.Last <= Match)
            _inFlight.Dequeue();
    }

    /// <summary>Returns true if a message was lost, because the reply to a later round arrived first.</summary>
    public bool HasLost(long answeredRound) =>
        _inFlight.TryPeek(out (LogIndex Last, long Round) sent) && sent.Round < answeredRound;

    public void Probe(LogIndex next)
    {
        Enter(ProgressState.Probing);
        Next = LogIndex.Max(next, Match.Next);
    }

    /// <summary>Asks the follower again which entries it has. Until it replies, none count as stored.</summary>
    public void RestartProbing()
    {
        Probe(Match == LogIndex.Zero ? Next : Match.Next);
        Match = LogIndex.Zero;
    }

    public void TakeSnapshot(LogIndex snapshotIndex)
    {
        Enter(ProgressState.ReceivingSnapshot);
        SnapshotIndex = snapshotIndex;
    }

    private void Replicate()
    {
        Enter(ProgressState.Replicating);
        Next = Match.Next;
    }

    private void Enter(ProgressState state)
    {
        State = state;
        SnapshotIndex = null;
        SnapshotOffset = 0;
        AwaitsDisk = false;
        _inFlight.Clear();
    }
}

/// <summary>What the leader knows about the point up to which a follower's log matches its own.</summary>
internal enum ProgressState
{
    /// <summary>The point is unknown. The leader sends one message at a time to find it.</summary>
    Probing,

    /// <summary>The point is known. The leader sends several messages without waiting for replies.</summary>
    Replicating,

    /// <summary>The follower needs entries that are no longer in the leader's log, so it receives a snapshot.</summary>
    ReceivingSnapshot,
}
