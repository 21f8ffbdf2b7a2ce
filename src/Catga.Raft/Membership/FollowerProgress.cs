using Catga.Raft.Identity;

namespace Catga.Raft.Membership;

/// <summary>What the leader knows about the log of one follower.</summary>
internal sealed class FollowerProgress(MemberId member, LogIndex next, RaftSettings settings)
{
    // A window of large commands must fit into the host's queue, which drops what it cannot hold.
    private const int MaxBytesInFlight = 4 * 1024 * 1024;

    private LogIndex _probedIndex = next.Previous;
    private long _confirmedOffset;
    private bool _isOffsetConfirmed;

    // The bytes by which the follower has gained on the log. It starts a window below zero and never falls further, so
    // that neither one burst of replies nor a long outage decides whether the follower is catching up.
    private long _gainedBytes = -WindowBytes(settings);

    public MemberId Member => member;

    public ProgressState State { get; private set; }

    /// <summary>The last entry that is known to be durable on the follower and equal to the leader's.</summary>
    public LogIndex Match { get; private set; }

    public LogIndex Next { get; private set; } = next;

    /// <summary>The entry after which the follower is known or assumed to need the log.</summary>
    public LogIndex Position => SnapshotIndex ?? (State == ProgressState.Probing ? _probedIndex : Match);

    public UnacknowledgedMessages InFlight { get; } = new();

    /// <summary>True if the follower has been receiving data faster than the log grows.</summary>
    public bool IsGaining => _gainedBytes > 0;

    /// <summary>The last round that the follower replied to. See <see cref="Reads.HeartbeatRoundTracker"/>.</summary>
    public long AnsweredRound { get; private set; }

    /// <summary>The time when the leader opened that round, on its own clock.</summary>
    public TimeSpan AnsweredRoundAt { get; private set; }

    /// <summary>How long after that round the follower votes for no other node. Zero before the first reply.</summary>
    public TimeSpan Promise { get; private set; }

    /// <summary>The time until which the follower votes for no other node, on the leader's clock.</summary>
    public TimeSpan PromisedUntil => AnsweredRoundAt + Promise;

    /// <summary>When the last urgent ping was sent.</summary>
    public TimeSpan PingedAt { get; set; }

    /// <summary>True while entries or a part of the snapshot are read from the disk for this follower.</summary>
    public bool AwaitsDisk { get; set; }

    /// <summary>The snapshot that is being sent; null in the other states.</summary>
    public LogIndex? SnapshotIndex { get; private set; }

    /// <summary>The offset in the snapshot to send next; the maximum value after the last chunk.</summary>
    public long SnapshotOffset { get; private set; }

    /// <summary>True if another message may be sent before the next reply arrives.</summary>
    public bool MaySend => !AwaitsDisk && State switch
    {
        ProgressState.Probing => InFlight.Count == 0,
        ProgressState.Replicating => HasRoom,
        _ => SnapshotOffset != long.MaxValue && (_isOffsetConfirmed ? HasRoom : InFlight.Count == 0),
    };

    private bool HasRoom => InFlight.Count < settings.MaxInFlightAppends && InFlight.Bytes < MaxBytesInFlight;

    /// <summary>Records a reply. Its promise counts from the time when the round was opened.</summary>
    public void Answered(long round, TimeSpan openedAt, TimeSpan promise)
    {
        if (round <= AnsweredRound)
            return;

        AnsweredRound = round;
        AnsweredRoundAt = openedAt;
        Promise = promise;
    }

    /// <summary>Records that the follower has more to receive, for example because the log has grown.</summary>
    public void FallBehind(long bytes) => _gainedBytes = Math.Max(_gainedBytes - bytes, -WindowBytes(settings));

    public void SentEntries(LogIndex last, int bytes, long round, TimeSpan now)
    {
        InFlight.Add(last.Value, bytes, round, now);
        Next = last.Next;
    }

    public void SentChunk(int bytes, bool isLast, long round, TimeSpan now)
    {
        SnapshotOffset = isLast ? long.MaxValue : SnapshotOffset + bytes;
        InFlight.Add(SnapshotOffset, bytes, round, now);
    }

    public void Accepted(LogIndex match)
    {
        if (match == LogIndex.Zero)
            return; // The reply only shows that the node follows.

        Match = LogIndex.Max(Match, match);
        if (Match < Position)
            return; // The reply is older than the probe or the snapshot.

        if (SnapshotIndex is not null)
        {
            _gainedBytes += InFlight.Bytes;
            Probe(Match.Next);
        }

        State = ProgressState.Replicating;
        Next = LogIndex.Max(Next, Match.Next);
        _gainedBytes += InFlight.Acknowledge(Match.Value);
    }

    /// <summary>Records the offset in the snapshot that the follower needs next.</summary>
    public void AcceptedChunks(long nextOffset)
    {
        // A follower that restarts loses its chunks. If they still counted, it could keep the log growing forever.
        FallBehind(Math.Max(0, _confirmedOffset - nextOffset));
        _gainedBytes += InFlight.Acknowledge(nextOffset);
        _isOffsetConfirmed |= InFlight.Count == 0;
        (_confirmedOffset, SnapshotOffset) = (nextOffset, Math.Max(SnapshotOffset, nextOffset));
    }

    public void Probe(LogIndex next)
    {
        Enter(ProgressState.Probing);
        Next = LogIndex.Max(next, Match.Next);
        _probedIndex = Next.Previous;
    }

    /// <summary>Sends everything again that the follower has not acknowledged.</summary>
    public void Rewind()
    {
        if (SnapshotIndex is null)
        {
            Probe(Position.Next);
            return;
        }

        InFlight.Clear();
        SnapshotOffset = _confirmedOffset;
        _isOffsetConfirmed = false;
    }

    /// <summary>Asks the follower again what it has. Until it replies, no entries count as stored.</summary>
    public void RestartProbing()
    {
        Rewind();
        Match = LogIndex.Zero;
    }

    public void TakeSnapshot(LogIndex snapshotIndex)
    {
        Enter(ProgressState.ReceivingSnapshot);
        SnapshotIndex = snapshotIndex;
    }

    private static long WindowBytes(RaftSettings settings) =>
        (long)settings.MaxInFlightAppends * settings.MaxBytesPerAppend;

    private void Enter(ProgressState state)
    {
        State = state;
        SnapshotIndex = null;
        SnapshotOffset = 0;
        _confirmedOffset = 0;
        _isOffsetConfirmed = false;
        AwaitsDisk = false;
        InFlight.Clear();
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
