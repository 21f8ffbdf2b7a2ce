using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Tests.Simulation.Disks;

/// <summary>A file operation that another program can block.</summary>
public enum FileOperation
{
    Create,
    Open,
    Rename,
    Delete,
    Read,
    Write,
}

/// <summary>A folder in which operations fail as on Windows while a virus scanner has a file open.</summary>
/// <param name="disk">The folder.</param>
/// <param name="isHeld">Decides for each attempt whether the scanner has the file open.</param>
internal sealed class SharingViolationFileSystem(IFileSystem disk, Func<FileOperation, string, bool> isHeld) : IFileSystem
{
    /// <summary>A planted bug: this operation reports success although it was blocked.</summary>
    public FileOperation? Ignored { get; init; }

    public string Folder => disk.Folder;

    public IReadOnlyList<string> List() => disk.List();

    public IFile Create(string name)
    {
        Attempt(FileOperation.Create, name);
        return new ScannedFile(this, name, disk.Create(name));
    }

    public IFile Open(string name)
    {
        Attempt(FileOperation.Open, name);
        return new ScannedFile(this, name, disk.Open(name));
    }

    public void Rename(string from, string to)
    {
        if (Attempt(FileOperation.Rename, from))
            disk.Rename(from, to);
    }

    public void Delete(string name)
    {
        if (Attempt(FileOperation.Delete, name))
            disk.Delete(name);
    }

    public void SyncNames(DiskSyncReason site) => disk.SyncNames(site);

    public void Dispose() => disk.Dispose();

    private bool Attempt(FileOperation operation, string name)
    {
        if (!isHeld(operation, name))
            return true;
        if (operation == Ignored)
            return false;

        throw operation switch
        {
            FileOperation.Create or FileOperation.Rename => new UnauthorizedAccessException("Access is denied."),
            FileOperation.Open or FileOperation.Delete =>
                new IOException("The file is being used by another process.", unchecked((int)0x80070020)),
            _ => new IOException("Another process has locked a portion of the file.", unchecked((int)0x80070021)),
        };
    }

    private sealed class ScannedFile(SharingViolationFileSystem files, string name, IFile file) : IFile
    {
        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer)
        {
            files.Attempt(FileOperation.Read, name);
            return file.Read(offset, buffer);
        }

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            if (files.Attempt(FileOperation.Write, name))
                file.Write(offset, bytes);
        }

        public void Sync(DiskSyncReason site) => file.Sync(site);

        public void Dispose() => file.Dispose();
    }
}
