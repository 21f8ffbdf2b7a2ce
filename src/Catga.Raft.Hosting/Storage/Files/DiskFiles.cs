using System.Diagnostics.Metrics;
using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Catga.Raft.Hosting.Storage.Files;

/// <summary>A folder on the disk. It is locked for other processes until this object is disposed.</summary>
internal sealed class DiskFiles : IFileSystem
{
    private const string LockName = "lock";
    private const string HolderName = "lock-holder";

    // A virus scanner that has the lock file open looks like a second node, which must be rejected promptly.
    private static readonly TimeSpan LockLimit = TimeSpan.FromSeconds(1);

    private readonly List<string> _renamedFiles = [];
    private readonly SafeFileHandle? _folderHandle;
    private readonly SafeFileHandle _lockHandle;

    private DiskFiles(string folder, SafeFileHandle? folderHandle, SafeFileHandle lockHandle)
    {
        Folder = folder;
        _folderHandle = folderHandle;
        _lockHandle = lockHandle;
    }

    public string Folder { get; }

    /// <summary>Creates the folder if necessary, and locks it.</summary>
    public static DiskFiles Take(string path, SharingRetry? retry = null)
    {
        retry ??= SharingRetry.Unlogged;
        string folder = Path.GetFullPath(path);
        try
        {
            MakeFolder(folder);
            SafeFileHandle lockHandle = TakeLock(folder, retry with { Limit = LockLimit });
            try
            {
                CheckLock(folder);
                if (OperatingSystem.IsMacOS() && !NativeSync.SyncOnMacOS(lockHandle, folder))
                    NodeStorageLog.FullSyncUnsupported(retry.Logger, folder);
                string holder = Path.Combine(folder, HolderName);
                string process = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
                retry.Run(holder, () => File.WriteAllText(holder, process));
                return new DiskFiles(folder, NativeSync.OpenFolder(folder), lockHandle);
            }
            catch
            {
                lockHandle.Dispose();
                throw;
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStorageException($"The state folder {folder} cannot be used: {exception.Message}", exception);
        }
    }

    public IReadOnlyList<string> List() =>
        [.. Directory.EnumerateFiles(Folder).Select(path => Path.GetFileName(path))
            .Where(name => name is not (LockName or HolderName))];

    public IFile Create(string name) => OpenFile(name, FileMode.CreateNew);

    public IFile Open(string name)
    {
        DiskFile file = OpenFile(name, FileMode.Open);
        try
        {
            // Windows cannot sync a folder, but syncing a file also stores its name. The name may be new, or come from
            // a process that was killed before it could sync.
            if (OperatingSystem.IsWindows())
                file.Sync(DiskSyncReason.FoundNames);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public void Rename(string from, string to)
    {
        File.Move(PathOf(from), PathOf(to), overwrite: true);
        if (OperatingSystem.IsWindows())
            _renamedFiles.Add(to);
    }

    public void Delete(string name) => File.Delete(PathOf(name));

    public void SyncNames(DiskSyncReason reason)
    {
        NativeSync.SyncNames(_folderHandle, Folder);
        foreach (string name in _renamedFiles)
            Open(name).Dispose();
        _renamedFiles.Clear();
    }

    public void Dispose()
    {
        _folderHandle?.Dispose();
        _lockHandle.Dispose();
    }

    // Each new folder's name must be made durable in its parent, or a power failure could remove it with its content.
    private static void MakeFolder(string folder)
    {
        if (Directory.Exists(folder))
            return;

        string? above = Path.GetDirectoryName(folder);
        if (above is not null)
            MakeFolder(above);
        Directory.CreateDirectory(folder);
        if (above is not null)
        {
            using SafeFileHandle? handle = NativeSync.OpenFolder(above);
            NativeSync.SyncNames(handle, above);
        }
    }

    // The operating system releases the lock when the process ends for any reason. The file itself stays.
    private static SafeFileHandle TakeLock(string folder, SharingRetry retry)
    {
        string path = Path.Combine(folder, LockName);
        try
        {
            return retry.Run(
                path, () => File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
        }
        catch (IOException exception) when (exception is not (DirectoryNotFoundException or PathTooLongException))
        {
            throw new NodeStorageException(
                $"The state folder {folder} is in use by another process{Holder(folder)}. Two nodes must not use "
                + $"the same state. Stop the other process, or give this node its own folder. "
                + $"({exception.GetBaseException().Message})",
                exception);
        }
    }

    // Some network drives ignore locks, and a .NET setting can disable them, so test the lock.
    private static void CheckLock(string folder)
    {
        try
        {
            File.OpenHandle(Path.Combine(folder, LockName), FileMode.Open, FileAccess.ReadWrite, FileShare.None)
                .Dispose();
        }
        catch (IOException)
        {
            return;
        }

        throw new NodeStorageException(
            $"The state folder {folder} cannot be locked, so two nodes could write to it at the same time. Use a local "
            + "disk, and do not set DOTNET_SYSTEM_IO_DISABLEFILELOCKING.");
    }

    private static string Holder(string folder)
    {
        try
        {
            return $" (the last one had process ID {File.ReadAllText(Path.Combine(folder, HolderName))})";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private DiskFile OpenFile(string name, FileMode mode)
    {
        string path = PathOf(name);
        return new DiskFile(
            File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete), path);
    }

    private string PathOf(string name) => Path.Combine(Folder, name);
}

internal sealed class DiskFile(SafeFileHandle handle, string path) : IFile
{
    public static DiskFile OpenToRead(string path) =>
        new(SharingRetry.Unlogged.Run(path, () => File.OpenHandle(path)), path);

    public long Length => RandomAccess.GetLength(handle);

    public int Read(long offset, Span<byte> buffer)
    {
        int done = 0;
        while (done < buffer.Length && RandomAccess.Read(handle, buffer[done..], offset + done) is > 0 and int count)
            done += count;
        return done;
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes) => RandomAccess.Write(handle, bytes, offset);

    public void Sync(DiskSyncReason reason)
    {
        NativeSync.SyncContent(handle, path);
        if (reason == DiskSyncReason.Batch)
            StorageInstruments.LogSyncs.Add(1);
    }

    public void Dispose() => handle.Dispose();
}

internal static class StorageInstruments
{
    private static readonly Meter Meter = new(RaftTelemetry.MeterName);

    /// <summary>The number of syncs of the log. One sync can store many entries.</summary>
    public static Counter<long> LogSyncs { get; } = Meter.CreateCounter<long>(
        RaftTelemetry.LogSyncs, "{sync}", "Log batches that were flushed to disk");
}
