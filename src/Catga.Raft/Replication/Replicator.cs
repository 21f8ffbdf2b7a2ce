using Catga.Raft.Identity;
using Catga.Raft.Invariants;
using Catga.Raft.Log;
using Catga.Raft.Membership;
using Catga.Raft.Messages;
using Catga.Raft.Reads;
using Catga.Raft.State;

namespace Catga.Raft.Replication;

/// <summary>Sends each follower the entries that it lacks, or a snapshot if the log no longer has them.</summary>
internal sealed class Replicator(NodeState node, HeartbeatRoundTracker rounds)
{
    private readonly RaftLog _log = node.Log;
    private readonly RaftSettings _settings = node.Settings;

    /// <summary>Sends the entries that a follower lacks, within the limit of unacknowledged messages.</summary>
    public void Send(FollowerProgress follower)
    {
        while (follower.MaySend && follower.Next <= _log.LastIndex)
        {
            if (follower.Next <= _log.Start)
                SendSnapshot(follower);
            else if (_log.IsInMemory(follower.Next))
                SendEntries(follower, _log.Read(
                    follower.Next, _log.LastIndex, _settings.MaxEntriesPerAppend, _settings.MaxBytesPerAppend));
            else
                ReadEntries(follower);
        }
    }

    /// <summary>Sends a heartbeat. It never contains entries, so even a slow follower can handle it.</summary>
    public void Heartbeat(FollowerProgress follower)
    {
        if (node.DiskSilentSince is not null)
            node.Send(follower.Member, new Ping(node.Term, rounds.Current));

        // While the matching point is unknown, the heartbeat helps to find it. Otherwise it refers to an entry that is
        // known to match.
        LogIndex place = follower.State switch
        {
            ProgressState.Probing => follower.Next.Previous,
            ProgressState.Replicating => follower.Match,
            _ => LogIndex.Zero,
        };
        SendAppend(follower, _log.TermAt(place) is null ? LogIndex.Zero : place, []);

        bool isChunkOverdue = follower.SnapshotIndex is not null && follower.ChunkRound < rounds.Current - 1;
        if (isChunkOverdue && !follower.AwaitsDisk)
            ReadSnapshot(follower);
    }

    public void Answered(FollowerProgress follower, LeaderReply reply)
    {
        switch (reply)
        {
            case AppendAccepted accepted:
                Invariant.Holds(accepted.MatchIndex <= _log.LastIndex, "No follower is ahead of its leader.");
                follower.Accepted(accepted.MatchIndex);
                if (follower.HasLost(accepted.Round))
                    follower.Probe(follower.Match.Next);
                break;
            case AppendRejected rejected:
                BackOff(follower, rejected);
                break;
            case SnapshotReply { Installed: true } done:
                follower.Accepted(done.SnapshotIndex);
                break;
            case SnapshotReply more when more.SnapshotIndex == follower.SnapshotIndex && !follower.AwaitsDisk:
                follower.SnapshotOffset = more.NextOffset;
                ReadSnapshot(follower);
                break;
        }

        Send(follower);
    }

    /// <summary>Sends entries that were read from the disk, if the follower still needs them.</summary>
    public void Continue(FollowerProgress follower, RaftInput.EntriesRead read)
    {
        follower.AwaitsDisk = false;
        if (follower.MaySend && read.Entries.Count > 0 && read.Entries[0].Index == follower.Next)
            SendEntries(follower, read.Entries);
        Send(follower);
    }

    /// <summary>Sends a part of a snapshot that was read from the disk. It may be a newer snapshot.</summary>
    public void Continue(FollowerProgress follower, RaftInput.SnapshotRead read)
    {
        follower.AwaitsDisk = false;
        if (follower.SnapshotIndex is null)
            return;

        if (follower.SnapshotIndex != read.Point.Index)
            follower.TakeSnapshot(read.Point.Index);
        if (read.Offset != follower.SnapshotOffset)
        {
            ReadSnapshot(follower);
            return;
        }

        follower.ChunkRound = rounds.Current;
        node.Send(follower.Member, new SnapshotChunk(
            node.Term, read.Point, read.Offset, read.Content, read.IsLast, rounds.Current));
    }

    /// <summary>Skips all terms that the follower cannot have, in one step (Raft §5.3, last paragraph).</summary>
    private void BackOff(FollowerProgress follower, AppendRejected rejected)
    {
        bool isOldNews = rejected.PreviousIndex <= follower.Match || follower.State == ProgressState.ReceivingSnapshot;
        if (isOldNews)
            return;

        LogIndex mayAgree = _log.LastAtMost(rejected.HintIndex, rejected.HintTerm);
        follower.Probe(LogIndex.Min(mayAgree.Next, follower.Next));
    }

    private void SendEntries(FollowerProgress follower, IReadOnlyList<LogEntry> entries)
    {
        SendAppend(follower, follower.Next.Previous, entries);
        follower.Sent(entries[^1].Index, rounds.Current);
    }

    private void SendAppend(FollowerProgress follower, LogIndex previous, IReadOnlyList<LogEntry> entries) =>
        node.Send(follower.Member, new AppendEntries(
            node.Term, previous, _log.TermAt(previous) ?? Term.Zero, entries, _log.CommitIndex, rounds.Current));

    private void ReadEntries(FollowerProgress follower)
    {
        follower.AwaitsDisk = true;
        node.Perform(new RaftEffect.ReadEntries(
            follower.Member, follower.Next, _settings.MaxEntriesPerAppend, _settings.MaxBytesPerAppend));
    }

    private void SendSnapshot(FollowerProgress follower)
    {
        follower.TakeSnapshot(_log.Snapshot.Index);
        ReadSnapshot(follower);
    }

    private void ReadSnapshot(FollowerProgress follower)
    {
        follower.AwaitsDisk = true;
        node.Perform(new RaftEffect.ReadSnapshot(
            follower.Member, follower.SnapshotIndex!.Value, follower.SnapshotOffset, _settings.SnapshotChunkBytes));
    }
}

/// <summary>Calculates the commit index of a leader (Raft §5.3 and §5.4.2).</summary>
internal static class CommitIndexCalculator
{
    /// <summary>Returns the highest entry that the leader can commit now, or null if there is none.</summary>
    public static LogIndex? Next(NodeState node, FollowerSet followers)
    {
        RaftLog log = node.Log;
        LogIndex onQuorum = new(
            followers.ReachedByQuorum(static follower => follower.Match.Value, log.PersistedIndex.Value));
        return onQuorum > log.CommitIndex && node.Rules.MayCommitByCounting(log.TermAt(onQuorum)!.Value, node.Term)
            ? onQuorum
            : null;
    }
}
