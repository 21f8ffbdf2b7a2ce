using Catga.Raft.Hosting.Storage.Journals;

namespace Catga.Raft.Hosting.Storage;

/// <summary>Creates probes, and evaluates their results. Must be called on the thread that writes the log.</summary>
internal sealed class LostFileDetector(string folder, ILogger logger)
{
    private LogSample? _previous;

    public bool AreFilesLost { get; private set; }

    /// <summary>Creates a probe, and uses only open files for that. Returns null if the log cannot be read.</summary>
    /// <param name="names">The files that a restart needs.</param>
    /// <param name="tail">The last segment of the log.</param>
    public LostFileProbe? CreateProbe(IReadOnlyList<string> names, Segment tail)
    {
        try
        {
            LogSample current = new(tail.Name, tail.End - Sector.Bytes, new byte[Sector.Bytes]);
            tail.File.Read(current.Offset, current.Content);
            return new(folder, names, current, _previous);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null; // The next write reports a disk that has failed.
        }
    }

    /// <summary>Updates <see cref="AreFilesLost"/>.</summary>
    /// <param name="probe">A probe that has run.</param>
    /// <param name="names">The files that a restart needs now. The node may have deleted others meanwhile.</param>
    public void Evaluate(LostFileProbe probe, IReadOnlyList<string> names)
    {
        if (probe.LostNames is null)
            return;

        string? lost = probe.LostNames.Intersect(names, StringComparer.Ordinal).FirstOrDefault();
        if (lost is null)
            _previous = probe.Current;
        else if (!AreFilesLost)
            NodeStorageLog.FilesLost(logger, lost, folder);
        AreFilesLost = lost is not null;
    }
}
