using Catga.Raft.Hosting.Storage.Journals;
using Microsoft.Win32.SafeHandles;

namespace Catga.Raft.Hosting.Storage;

/// <summary>One check that a restart would find the files that the running node uses.</summary>
/// <remarks>
/// Writes to an open file succeed even after it is deleted or replaced. File IDs and times are unreliable on network
/// drives, so this class reads the end of the log through its path instead. A durable sector is never written again.
/// </remarks>
/// <param name="folder">The node's folder.</param>
/// <param name="names">The files that a restart needs.</param>
/// <param name="current">The end of the log.</param>
/// <param name="previous">
/// The end of the log at the last successful check. It reveals an older copy that was written into the open file.
/// </param>
internal sealed class LostFileProbe(string folder, IReadOnlyList<string> names, LogSample current, LogSample? previous)
{
    public LogSample Current => current;

    /// <summary>The files that <see cref="Run"/> did not find intact; null if it could not tell.</summary>
    public IReadOnlyList<string>? LostNames { get; private set; }

    /// <summary>Looks for the files. Opening one can stall, so the log's thread must not call this.</summary>
    public void Run()
    {
        try
        {
            LostNames = [.. names.Where(name => !IsIntact(name))];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A locked file or a lack of handles does not mean that anything is lost.
        }
    }

    private bool IsIntact(string name)
    {
        string path = Path.Combine(folder, name);
        try
        {
            // File.Exists would also return false for other errors.
            _ = File.GetAttributes(path);
            return (name != current.Name || Contains(path, current))
                && (name != previous?.Name || Contains(path, previous));
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    private static bool Contains(string path, LogSample sample)
    {
        using SafeFileHandle file =
            File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        Span<byte> found = stackalloc byte[Sector.Bytes];
        return found[..RandomAccess.Read(file, found, sample.Offset)].SequenceEqual(sample.Content);
    }
}

/// <summary>A durable sector of a log segment.</summary>
internal sealed record LogSample(string Name, long Offset, byte[] Content);
