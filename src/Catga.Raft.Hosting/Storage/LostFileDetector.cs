using Catga.Raft.Hosting.Storage.Journals;
using Microsoft.Win32.SafeHandles;

namespace Catga.Raft.Hosting.Storage;

/// <summary>Checks that a restart would find the files that the running node uses.</summary>
/// <remarks>
/// Writes to an open file succeed even after it is deleted or replaced. File IDs and times are unreliable on network
/// drives, so this class reads the end of the log through its path instead. A durable sector is never written again.
/// </remarks>
internal sealed class LostFileDetector(string folder, ILogger logger)
{
    // The end of the log at the last successful check. It reveals an older copy that was written into the open file.
    private Sample? _previous;

    public bool AreFilesLost { get; private set; }

    /// <summary>Updates <see cref="AreFilesLost"/>. Must be called on the thread that writes the log.</summary>
    /// <param name="names">The files that a restart needs.</param>
    /// <param name="tail">The last segment of the log.</param>
    public void Check(IReadOnlyList<string> names, Segment tail)
    {
        string? lost;
        try
        {
            Sample current = new(tail.Name, tail.End - Sector.Bytes, new byte[Sector.Bytes]);
            tail.File.Read(current.Offset, current.Content);
            lost = names.FirstOrDefault(name => !IsIntact(name, current));
            if (lost is null)
                _previous = current;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return; // A locked file or a lack of handles does not mean that anything is lost.
        }

        if (lost is not null && !AreFilesLost)
            NodeStorageLog.FilesLost(logger, lost, folder);
        AreFilesLost = lost is not null;
    }

    private bool IsIntact(string name, Sample current)
    {
        string path = Path.Combine(folder, name);
        try
        {
            // File.Exists would also return false for other errors.
            _ = File.GetAttributes(path);
            return (name != current.Name || Contains(path, current))
                && (name != _previous?.Name || Contains(path, _previous));
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    private static bool Contains(string path, Sample sample)
    {
        using SafeFileHandle file =
            File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        Span<byte> found = stackalloc byte[Sector.Bytes];
        return found[..RandomAccess.Read(file, found, sample.Offset)].SequenceEqual(sample.Content);
    }

    private sealed record Sample(string Name, long Offset, byte[] Content);
}
