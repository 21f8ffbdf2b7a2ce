using System.Globalization;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Files;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Win32.SafeHandles;

namespace Catga.Raft.Hosting.Recovery;

/// <summary>Creates the folders of nodes. A folder gets its final name when it is complete and durable.</summary>
internal static class RecoveryFolderOperations
{
    /// <summary>Returns the folder of the surviving node, and the name of the node if the plan has one.</summary>
    public static (string Folder, NodeId? Node) Of(RecoveryPlan plan)
    {
        NodeId? node = plan.NodeId
            ?? (plan.LocalEndpoint is { } named ? EndpointName.DefaultNode(EndpointName.Normalise(named)) : null);
        return (node is { } one ? FolderName.PathIn(plan.StatePath, one) : FindOnlyFolder(plan.StatePath), node);
    }

    /// <summary>Returns the folder of the only node that has state in a path.</summary>
    private static string FindOnlyFolder(string statePath)
    {
        string[] folders = Directory.Exists(statePath)
            ? [.. Directory.GetDirectories(statePath).Select(RecoveryFolderNames.PlaceOf).OfType<string>().Distinct()]
            : [];
        return folders switch
        {
            [string only] => Path.GetFullPath(only),
            [] => throw new NodeStorageException($"The folder {statePath} contains no node state."),
            _ => throw new NodeStorageException(
                $"The folder {statePath} contains the state of several nodes: "
                + $"{string.Join(", ", folders.Select(Path.GetFileName).Order())}. Choose one of them."),
        };
    }

    /// <summary>Throws an exception if a folder has content, because existing content is never overwritten.</summary>
    public static void RequireEmpty(string folder)
    {
        if (!Directory.Exists(folder))
            return;

        // The lock also detects a running node. The files of the lock itself do not count as content.
        using DiskFiles files = DiskFiles.Take(folder);
        if (files.List().Concat(Directory.GetDirectories(folder)).FirstOrDefault() is { } first)
        {
            throw new NodeStorageException(
                $"The folder {folder} is not empty: it contains {first}. A backup needs a new folder. Move this "
                + "folder, or choose a different one.");
        }
    }

    /// <summary>Creates the folder of a node, with the initial state of a new cluster.</summary>
    public static void Fill(string folder, StoredIdentity identity, Action<Stream> writeContent)
    {
        try
        {
            Delete(folder);
            using NodeStorage storage =
                NodeStorage.Open(DiskFiles.Take(folder), new StorageSettings(), NullLogger.Instance);
            SnapshotPoint start = identity.Founding!.Start;
            storage.SaveIdentity(identity);
            storage.Load();
            storage.Sync();
            using (Stream snapshot = storage.CreateSnapshot(start))
                writeContent(snapshot);
            if (!storage.PublishSnapshot(start))
                throw new IOException("The new snapshot was deleted while it was written.");

            storage.Write(new RaftEffect.PersistVote(start.Term, VotedFor: null));
            storage.Sync();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStorageException($"The folder {folder} cannot be written: {exception.Message}", exception);
        }
    }

    /// <summary>Renames a folder, so that its content is kept.</summary>
    public static string Archive(string folder, TimeProvider clock, Action release)
    {
        string date = clock.GetUtcNow().ToString("yyyyMMdd'T'HHmmssfff", CultureInfo.InvariantCulture);
        string kept = RecoveryFolderNames.Kept(folder, date);

        // The lock is held until the folder is renamed, except on Windows, which cannot rename a locked folder.
        if (OperatingSystem.IsWindows())
            release();
        Move(folder, kept);
        return kept;
    }

    /// <summary>Gives a completed folder its final name.</summary>
    public static void PutInPlace(string aside, string folder)
    {
        Delete(folder);
        Move(aside, folder);
    }

    /// <summary>Opens the folder of a node. If a name is given, it must be the name of that node.</summary>
    public static NodeStorage Open(string folder, NodeId? node)
    {
        if (!File.Exists(Path.Combine(folder, IdentityFile.Name)))
            throw new NodeStorageException($"The folder {folder} contains no node state.");

        NodeStorage storage = NodeStorage.Open(DiskFiles.Take(folder), new StorageSettings(), NullLogger.Instance);
        NodeId found = storage.Identity!.Self.Node;
        if (node is null || found == node)
            return storage;
        storage.Dispose();
        throw new NodeStorageException($"The folder {folder} contains the state of {found}, not of {node}.");
    }

    private static void Delete(string folder) => SharingRetry.Unlogged.Run(folder, () =>
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    });

    private static void Move(string from, string to)
    {
        try
        {
            SharingRetry.Unlogged.Run(from, () => Directory.Move(from, to));
            string above = Path.GetDirectoryName(to)!;
            using SafeFileHandle? handle = NativeSync.OpenFolder(above);
            NativeSync.SyncNames(handle, above);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStorageException($"{from} cannot be moved to {to}: {exception.Message}", exception);
        }
    }
}
