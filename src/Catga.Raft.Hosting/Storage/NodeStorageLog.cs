namespace Catga.Raft.Hosting.Storage;

/// <summary>Event ids 2100 to 2199.</summary>
internal static partial class NodeStorageLog
{
    [LoggerMessage(EventId = 2100, Level = LogLevel.Warning,
        Message = "{Folder}: an incomplete write at the end of {File} was removed, at offset {Offset}. It had not been "
            + "acknowledged")]
    internal static partial void TornTailCut(ILogger logger, string folder, string file, long offset);

    [LoggerMessage(EventId = 2101, Level = LogLevel.Information,
        Message = "{Folder}: opened with {Entries} entries after {Snapshot}, in term {Term} and {Segments} segments")]
    internal static partial void Opened(
        ILogger logger, string folder, int entries, LogIndex snapshot, Term term, int segments);

    [LoggerMessage(EventId = 2102, Level = LogLevel.Information,
        Message = "{Folder}: {File} was left over from an interrupted operation and is deleted")]
    internal static partial void LeftoverDeleted(ILogger logger, string folder, string file);

    [LoggerMessage(EventId = 2103, Level = LogLevel.Information,
        Message = "{Folder}: the log ends at {Last}, before the snapshot of {Snapshot}, and is emptied")]
    internal static partial void LogReplaced(ILogger logger, string folder, LogIndex last, LogIndex snapshot);

    [LoggerMessage(EventId = 2104, Level = LogLevel.Warning, Message = "{Path}: {Problem}")]
    internal static partial void LeftBehind(ILogger logger, string path, string problem);
}
