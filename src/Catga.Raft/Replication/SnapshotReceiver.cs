using Catga.Raft.Identity;
using Catga.Raft.Log;
using Catga.Raft.Messages;
using Catga.Raft.State;

namespace Catga.Raft.Replication;

/// <summary>Receives a snapshot in parts (Raft §7). A newer snapshot starts from the beginning.</summary>
internal static class SnapshotReceiver
{
    public static SnapshotReply Take(NodeState node, SnapshotChunk chunk)
    {
        SnapshotPoint point = chunk.Point;
        if (node.Rules.IsSnapshotRedundant(node.Log, point))
        {
            // The log contains everything that the snapshot contains, and perhaps more, so it is kept.
            node.CommitTo(point.Index);
            return Reply(node, chunk, installed: true);
        }

        if (node.IncomingSnapshot.Term != chunk.Term || node.IncomingSnapshot.Index != point.Index)
            node.IncomingSnapshot = (chunk.Term, point.Index, 0);
        if (chunk.Offset != node.IncomingSnapshot.NextOffset)
            return Reply(node, chunk, installed: false);

        node.Perform(new RaftEffect.WriteSnapshot(point, chunk.Offset, chunk.Content));
        node.IncomingSnapshot = (chunk.Term, point.Index, chunk.Offset + chunk.Content.Length);
        if (!chunk.IsLast)
            return Reply(node, chunk, installed: false);

        node.StartAfter(point);
        node.Perform(new RaftEffect.InstallSnapshot(point));
        node.FinishReads();
        node.IncomingSnapshot = node.IncomingSnapshot with { Index = LogIndex.Zero };
        return Reply(node, chunk, installed: true);
    }

    private static SnapshotReply Reply(NodeState node, SnapshotChunk chunk, bool installed) =>
        new(node.Term, chunk.Round, node.Promise, chunk.Point.Index, node.IncomingSnapshot.NextOffset, installed);
}
