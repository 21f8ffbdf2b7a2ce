using Catga.Raft.Identity;
using Catga.Raft.Messages;
using Catga.Raft.State;

namespace Catga.Raft.Reads;

/// <summary>
/// Handles reads on the leader. Each read waits until a quorum has acknowledged a round that was opened after the read
/// arrived (dissertation §6.4).
/// </summary>
internal sealed class LeaderReads(NodeState node, HeartbeatRoundTracker rounds)
{
    private readonly Queue<(PendingRead Read, long Round)> _pending = new();
    private long _lastRound;

    public bool TryAdd(PendingRead read)
    {
        if (_pending.Count + node.WaitingReads >= node.Settings.MaxPendingReads)
            return false;

        // A quorum may have acknowledged the current round before this read arrived, so the next must confirm it.
        _lastRound = rounds.Current + 1;
        _pending.Enqueue((read, _lastRound));
        return true;
    }

    /// <summary>Returns true if reads need a new round. At most two such rounds run at a time.</summary>
    public bool WantsRound(long confirmedRound) =>
        _pending.Count > 0 && _lastRound > rounds.Current && confirmedRound >= rounds.Current - 1;

    public void Confirm(long confirmedRound)
    {
        while (_pending.TryPeek(out (PendingRead Read, long Round) next)
               && node.Rules.IsReadConfirmed(next.Round, confirmedRound))
        {
            _pending.Dequeue();
            if (next.Read.Requester is { } requester)
                node.Send(requester, new ReadIndexReply(node.Term, next.Read.ReadId, next.Read.ReadIndex));
            else
                node.AwaitApplied(next.Read.ReadId, next.Read.ReadIndex);
        }
    }

    public void RefuseAll()
    {
        while (_pending.TryDequeue(out (PendingRead Read, long Round) next))
        {
            if (next.Read.Requester is null)
                node.Perform(new RaftEffect.Refused(next.Read.ReadId, RefusalReason.NotLeader, Leader: null));
        }
    }
}

/// <summary>A read that waits for a quorum. The requester is null for a read on the leader itself.</summary>
internal readonly record struct PendingRead(long ReadId, MemberId? Requester, LogIndex ReadIndex);
