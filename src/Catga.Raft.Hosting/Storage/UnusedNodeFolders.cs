using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage;

/// <summary>The sibling folders of a node's folder that have not been used since the node was created.</summary>
/// <remarks>
/// A node with a new name, or with a new address and no name, begins with an empty folder. The nodes of one machine can
/// share a path, so another folder indicates such a change only if it belongs to another cluster.
/// </remarks>
internal sealed class UnusedNodeFolders(string? statePath, IReadOnlyList<(string Name, StoredIdentity Identity)> unused)
{
    /// <summary>Reads the folders. It does not lock them, because their nodes can be starting.</summary>
    public static UnusedNodeFolders Find(string? statePath, StoredIdentity own)
    {
        DateTime created = DateTime.UnixEpoch.AddMicroseconds(own.BornAt);
        return new(statePath, [.. ReadAll(statePath, created).Where(each => each.Identity.Self != own.Self)]);
    }

    /// <summary>Returns the name whose data a node without other members continues; null to keep its own.</summary>
    public static NodeId? FindFormerName(string statePath, NodeId own)
    {
        StoredIdentity[] all = [.. ReadAll(statePath, DateTime.MaxValue).Select(each => each.Identity)];
        StoredIdentity[] candidates = all.Length == 1 ? all : Array.FindAll(all, BeganAlone);
        return candidates is [var only] && !HasIdentity(FolderName.PathIn(statePath, own)) ? only.Self.Node : null;
    }

    /// <summary>Returns the error for a node that is about to form a new cluster; null if it can do so.</summary>
    public static InvalidOperationException? RefuseNewCluster(RaftHostOptions options)
    {
        if (options is not { RefusesToLeaveData: true, PersistentStatePath: { } path })
            return null;

        string[] names =
        [
            .. from each in ReadAll(path, DateTime.MaxValue)
               where BeganAlone(each.Identity)
               select $"'{each.Name}' (NodeId {each.Identity.Self.Node})",
        ];
        return names is [] ? null : new(
            $"This node would form a new, empty cluster, although {Path.GetFullPath(path)} contains data under an "
            + $"earlier name or address: {string.Join(", ", names)}. To keep using that data, set Cluster:NodeId to "
            + "that name on one node, and restart all nodes. Otherwise, move the old folder elsewhere, or use another "
            + "Cluster:PersistentStatePath.");
    }

    /// <summary>Logs and returns a message about data that this node's cluster lacks; null if there is none.</summary>
    public string? ReportLeftBehind(Founding own, ILogger logger)
    {
        (string Name, StoredIdentity Identity)[] left =
            [.. unused.Where(each => each.Identity.Founding!.Id is var id && id != own.Id && id != own.Former)];
        if (left.Length == 0)
            return null;

        string folders = string.Join(", ", left.Select(each => $"'{each.Name}' (NodeId {each.Identity.Self.Node})"));
        string problem = "This cluster lacks the data that an earlier name or address left in PersistentStatePath, in "
            + $"{folders}. To keep using that data, stop all nodes, move their new folders elsewhere, and start with "
            + "that NodeId. Otherwise, move the old data elsewhere and restart.";
        NodeStorageLog.LeftBehind(logger, Path.GetFullPath(statePath!), problem);
        return problem;
    }

    private static bool HasIdentity(string folder) => File.Exists(Path.Combine(folder, IdentityFile.Name));

    private static bool BeganAlone(StoredIdentity identity) =>
        identity.Founding!.Start.Configuration is { Voters.Count: 1 } first && first.IsVoter(identity.Self);

    /// <summary>Lists the folders whose nodes have a cluster, and have written nothing after a time.</summary>
    private static IEnumerable<(string Name, StoredIdentity Identity)> ReadAll(string? statePath, DateTime since) =>
        !Directory.Exists(statePath) ? [] :
        from folder in Directory.GetDirectories(statePath, "*", new EnumerationOptions()).Order(StringComparer.Ordinal)
        where RecoveryFolderNames.PlaceOf(folder) == folder
        let identity = ReadIfUnused(new(folder), since)
        where identity is { Founding: not null }
        select (Path.GetFileName(folder), identity);

    private static StoredIdentity? ReadIfUnused(DirectoryInfo folder, DateTime since)
    {
        try
        {
            if (folder.EnumerateFiles().Any(file => file.LastWriteTimeUtc > since))
                return null;

            using MemoryFiles copy = new();
            using (IFile file = copy.Create(IdentityFile.Name))
                file.Write(0, File.ReadAllBytes(Path.Combine(folder.FullName, IdentityFile.Name)));
            return IdentityFile.Read(copy);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or NodeStorageException)
        {
            // A problem in another node's folder must not stop this node.
            return null;
        }
    }
}
