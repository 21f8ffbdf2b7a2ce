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
        EnumerationOptions readable = new() { IgnoreInaccessible = true };
        return new(statePath, !Directory.Exists(statePath) ? [] :
        [
            .. from folder in Directory.GetDirectories(statePath, "*", readable).Order(StringComparer.Ordinal)
               where RecoveryFolderNames.PlaceOf(folder) == folder
               let identity = ReadIfUnused(new(folder), created)
               where identity is { Founding: not null } && identity.Self != own.Self
               select (Path.GetFileName(folder), identity),
        ]);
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
