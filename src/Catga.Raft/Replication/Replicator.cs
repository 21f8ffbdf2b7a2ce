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

    /// <summary>Sends what a follower lacks, within the limit of unacknowledged messages.</summary>
    public void Send(FollowerProgress follower)
    {
        // Without the entries after it, the snapshot that is being sent would only lead to another one.
        if (follower.SnapshotIndex < _log.Start)
            follower.TakeSnapshot(_log.Snapshot.Index);
        while (follower.MaySend && follower.Next <= _log.LastIndex)
        {
            if (follower.SnapshotIndex is not null)
                ReadSnapshot(follower);
            else if (follower.Next <= _log.Start)
                follower.TakeSnapshot(_log.Snapshot.Index);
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
        // On a slow link, the heartbeat waits behind the data. A ping does not, so the follower keeps its leader.
        bool isUrgent = node.Now - follower.InFlight.OldestSentAt >= _settings.HeartbeatInterval / 2
            && node.Now - follower.PingedAt >= _settings.HeartbeatInterval / 2;
        if (isUrgent)
            follower.PingedAt = node.Now;
        if (isUrgent || node.DiskSilentSince is not null)
            node.Send(follower.Member, new Ping(node.Term, rounds.Current) { IsUrgent = isUrgent });

        // While the matching point is unknown, the heartbeat helps to find it. Otherwise it refers to an entry that is
        // known to match.
        bool hasPlace = follower.SnapshotIndex is null && _log.TermAt(follower.Position) is not null;
        SendAppend(follower, hasPlace ? follower.Position : LogIndex.Zero, []);
    }

    public void Answered(FollowerProgress follower, LeaderReply reply)
    {
        switch (reply)
        {
            case AppendAccepted accepted:
                Invariant.Holds(accepted.MatchIndex <= _log.LastIndex, "No follower is ahead of its leader.");
                follower.Accepted(accepted.MatchIndex);
                break;
            case AppendRejected rejected:
                BackOff(follower, rejected);
                break;
            case SnapshotReply { Installed: true } done:
                follower.Accepted(done.SnapshotIndex);
                break;
            case SnapshotReply more when more.SnapshotIndex == follower.SnapshotIndex:
                follower.AcceptedChunks(more.NextOffset);
                break;
        }

        if (reply is not PingReply && follower.InFlight.HasLost(reply.Round))
            follower.Rewind();
        Send(follower);
    }

    /// <summary>Sends entries that were read from the disk, if the follower still needs them.</summary>
    public void Continue(FollowerProgress follower, RaftInput.EntriesRead read)
    {
        follower.AwaitsDisk = false;
        if (follower is { MaySend: true, SnapshotIndex: null }
            && read.Entries.Count > 0 && read.Entries[0].Index == follower.Next)
        {
            SendEntries(follower, read.Entries);
        }

        Send(follower);
    }

    /// <summary>Sends a part of a snapshot that was read from the disk. It may be a newer snapshot.</summary>
    public void Continue(FollowerProgress follower, RaftInput.SnapshotRead read)
    {
        follower.AwaitsDisk = false;
        if (read.Point.Index > follower.SnapshotIndex)
            follower.TakeSnapshot(read.Point.Index);
        if (follower.MaySend && read.Point.Index == follower.SnapshotIndex && read.Offset == follower.SnapshotOffset)
        {
            node.Send(follower.Member, new SnapshotChunk(
                node.Term, read.Point, read.Offset, read.Content, read.IsLast, rounds.Current));
            follower.SentChunk(read.Content.Length, read.IsLast, rounds.Current, node.Now);
        }

        Send(follower);
    }

    /// <summary>Skips all terms that the follower cannot have, in one step (Raft §5.3, last paragraph).</summary>
    private void BackOff(FollowerProgress follower, AppendRejected rejected)
    {
        // The follower also rejects the messages that were sent before the probe. They must not restart it.
        bool isOutdated = rejected.PreviousIndex <= follower.Match || follower.SnapshotIndex is not null
            || (follower.State == ProgressState.Probing && rejected.PreviousIndex != follower.Position);
        if (isOutdated)
            return;

        LogIndex mayAgree = _log.LastAtMost(rejected.HintIndex, rejected.HintTerm);
        follower.Probe(LogIndex.Min(mayAgree.Next, follower.Next));
    }

    private void SendEntries(FollowerProgress follower, IReadOnlyList<LogEntry> entries)
    {
        SendAppend(follower, follower.Next.Previous, entries);
        int bytes = 0;
        for (int at = 0; at < entries.Count; at++)
            bytes += entries[at].SizeBytes;
        follower.SentEntries(entries[^1].Index, bytes, rounds.Current, node.Now);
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
