namespace Catga.Raft.Hosting.Storage.Files;

/// <summary>A folder whose operations wait while another program has a file open.</summary>
/// <remarks>
/// To the rest of the node, such a wait is a slow disk: only the disk thread waits, and nothing is acknowledged before
/// it is stored.
/// </remarks>
internal sealed class RetryingFiles(IFileSystem files, SharingRetry retry) : IFileSystem
{
    private readonly List<string> _obsolete = [];

    public string Folder => files.Folder;

    public IReadOnlyList<string> List() => files.List();

    public IFile Create(string name) => Open(name, files.Create);

    public IFile Open(string name) => Open(name, files.Open);

    public void Rename(string from, string to)
    {
        _obsolete.Remove(to);
        retry.Run($"{PathOf(from)} or {to}", () => files.Rename(from, to));
    }

    public void Delete(string name)
    {
        _obsolete.Remove(name);
        retry.Run(PathOf(name), () => files.Delete(name));
    }

    public void DeleteObsolete(string name)
    {
        bool isKnown = _obsolete.Contains(name);
        _obsolete.RemoveAll(TryDelete);
        if (isKnown || TryDelete(name))
            return;

        _obsolete.Add(name);
        NodeStorageLog.DeletionPostponed(retry.Logger, Folder, name);
    }

    public void SyncNames(DiskSyncReason reason) => retry.Run(Folder, () => files.SyncNames(reason));

    public void Dispose() => files.Dispose();

    private bool TryDelete(string name)
    {
        try
        {
            files.Delete(name);
            return true;
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            // The caller has listed the file before its postponed deletion succeeded, or the folder is gone.
            return true;
        }
        catch (Exception failure) when (retry.IsViolation(failure))
        {
            return false;
        }
    }

    private RetryingFile Open(string name, Func<string, IFile> open)
    {
        string path = PathOf(name);
        return new RetryingFile(retry.Run(path, () => open(name)), path, retry);
    }

    private string PathOf(string name) => Path.Combine(Folder, name);

    // Another program can lock a range of an open file. Reads and writes specify their offset, so they can be repeated.
    private sealed class RetryingFile(IFile file, string path, SharingRetry retry) : IFile
    {
        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer)
        {
            for (TimeSpan waited = TimeSpan.Zero; ;)
            {
                try
                {
                    return file.Read(offset, buffer);
                }
                catch (Exception failure) when (retry.IsViolation(failure))
                {
                    waited = retry.DelayOrThrow(path, failure, waited);
                }
            }
        }

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            for (TimeSpan waited = TimeSpan.Zero; ;)
            {
                try
                {
                    file.Write(offset, bytes);
                    return;
                }
                catch (Exception failure) when (retry.IsViolation(failure))
                {
                    waited = retry.DelayOrThrow(path, failure, waited);
                }
            }
        }

        // A failed sync is never repeated, because the system may have dropped the changed pages.
        public void Sync(DiskSyncReason reason) => file.Sync(reason);

        public void Dispose() => file.Dispose();
    }
}
