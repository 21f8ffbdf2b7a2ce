using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Recovery;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Snapshots;
using Catga.Raft.Identity;
using Catga.Raft.Log;
using Catga.Store.Machine;
using Catga.Store.State;

namespace Catga.Store.Recovery;

/// <summary>Reads the state of the store without starting a node.</summary>
internal static class StoreBackupReader
{
    /// <summary>Reads a backup file, or the folders of stopped nodes that a folder contains at any depth.</summary>
    /// <exception cref="NodeStorageException">The backup is damaged or incomplete, or a node is running.</exception>
    internal static StoreState Read(string backup)
    {
        StoreStateMachine machine = new();
        if (Directory.Exists(backup))
        {
            SurvivingNode.Open(FindNewestFolder(backup), node: null, machine).Dispose();
            return machine.State;
        }

        using SnapshotReader reader = RaftBackup.Open(backup);
        if (!SnapshotContent.TryRestore(reader, machine))
            throw new NodeStorageException("The backup is empty.", backup, 0);
        reader.CopyTo(Stream.Null); // This verifies the last checksum.
        return machine.State;
    }

    // A single node can be behind, but the newest log of a majority has every committed entry (Raft §5.4.1).
    private static string FindNewestFolder(string backup)
    {
        NodeLog[] logs =
        [
            .. Directory.GetDirectories(backup, "*", SearchOption.AllDirectories).Append(backup)
                .Where(folder => RecoveryFolderNames.PlaceOf(folder) is not null).Select(ReadLog).OfType<NodeLog>(),
        ];
        if (logs.DistinctBy(log => log.Cluster).Count() != 1)
        {
            throw new NodeStorageException(
                $"The folder {backup} must contain the nodes of one cluster, but it has "
                + $"{(logs.Length == 0 ? "no node" : "nodes of several clusters")}.");
        }

        NodeLog newest = logs.Aggregate((first, second) => first.End.IsBehind(second.End) ? second : first);
        MemberId[] missing = [.. newest.Voters.Except(logs.Select(log => log.Member))];
        return missing.Length * 2 < newest.Voters.Count
            ? newest.Folder
            : throw new NodeStorageException(
                $"The folder {backup} does not contain a majority of the nodes, so it can lack the last changes. Add "
                + $"the folders of {string.Join(", ", missing.Select(member => member.Node))}.");
    }

    private static NodeLog? ReadLog(string folder)
    {
        using NodeStorage storage = RecoveryFolderOperations.Open(folder, node: null);
        if (storage.Identity is not { Founding: { } founding } identity)
            return null;

        LoadedState loaded = LoadedState.From(storage, identity, FeatureLevels.Newest);
        loaded.Content?.Dispose();
        LogPosition end = loaded.Durable.Entries is [.., var last]
            ? new(last.Index, last.Term)
            : new(loaded.Durable.Snapshot.Index, loaded.Durable.Snapshot.Term);
        return loaded.WasMember(identity.Self)
            ? new(folder, founding.Id, identity.Self, loaded.Configuration.Voters, end)
            : null;
    }

    private sealed record NodeLog(
        string Folder, ClusterId Cluster, MemberId Member, IReadOnlyList<MemberId> Voters, LogPosition End);
}
