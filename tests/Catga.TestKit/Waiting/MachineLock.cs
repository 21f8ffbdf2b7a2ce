namespace Catga.TestKit.Waiting;

/// <summary>A lock that all test processes of this machine share.</summary>
public static class MachineLock
{
    /// <summary>Waits for the lock. Disposing the stream, or the end of the process, releases it.</summary>
    public static Task<FileStream> AcquireAsync(string name, TimeSpan timeout)
    {
        string path = Path.Combine(Path.GetTempPath(), $"{name}.lock");
        return Poll.UntilAsync($"no other process holds {path}", () => Task.FromResult(TryOpen(path)), timeout);
    }

    private static FileStream? TryOpen(string path)
    {
        try
        {
            // The file can belong to another user. The lock needs only the right to read it.
            return new FileStream(path, File.Exists(path) ? FileMode.Open : FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
