namespace Catga.Raft.Hosting.Storage;

/// <summary>Event IDs 2100 to 2199.</summary>
internal static partial class NodeStorageLog
{
    [LoggerMessage(EventId = 2100, Level = LogLevel.Warning,
        Message = "In the state folder {Folder}, this node removed an incomplete write at the end of {File}, at offset "
            + "{Offset}. It had not been acknowledged")]
    internal static partial void TornTailCut(ILogger logger, string folder, string file, long offset);

    [LoggerMessage(EventId = 2101, Level = LogLevel.Information,
        Message = "This node opened the state folder {Folder} with {Entries} log entries after snapshot {Snapshot}, in "
            + "term {Term} and {Segments} segments")]
    internal static partial void Opened(
        ILogger logger, string folder, int entries, LogIndex snapshot, Term term, int segments);

    [LoggerMessage(EventId = 2102, Level = LogLevel.Information,
        Message = "In the state folder {Folder}, this node is deleting {File}, which was left over from an interrupted "
            + "operation")]
    internal static partial void LeftoverDeleted(ILogger logger, string folder, string file);

    [LoggerMessage(EventId = 2103, Level = LogLevel.Information,
        Message = "The log in the state folder {Folder} ends at entry {Last}, before the snapshot of entry {Snapshot}, "
            + "so this node is clearing the log")]
    internal static partial void LogReplaced(ILogger logger, string folder, LogIndex last, LogIndex snapshot);

    [LoggerMessage(EventId = 2104, Level = LogLevel.Warning, Message = "{Path}: {Problem}")]
    internal static partial void LeftBehind(ILogger logger, string path, string problem);

    [LoggerMessage(EventId = 2105, Level = LogLevel.Information,
        Message = "{Path} is unavailable, probably because another program has it open. This node retries for up to "
            + "{Seconds} s: {Reason}")]
    internal static partial void FileInUse(ILogger logger, string path, double seconds, string reason);

    [LoggerMessage(EventId = 2106, Level = LogLevel.Information,
        Message = "In the state folder {Folder}, this node will delete the obsolete file {File} later, because another "
            + "program probably has it open")]
    internal static partial void DeletionPostponed(ILogger logger, string folder, string file);

    [LoggerMessage(EventId = 2110, Level = LogLevel.Error,
        Message = "The file {File} in the state folder {Folder} was deleted or replaced, so this node loses its data "
            + "when it stops. Do not stop several nodes together. With the replicated store, run the backup command "
            + "now. With three or more nodes, then restart each affected node with an empty folder, one at a time, and "
            + "wait until it is ready. With fewer nodes, stop the clients, back up again, and restore that backup")]
    internal static partial void FilesLost(ILogger logger, string file, string folder);

    [LoggerMessage(EventId = 2111, Level = LogLevel.Warning,
        Message = "The volume of the state folder {Folder} does not support F_FULLFSYNC, so this node uses fsync. A "
            + "power failure can lose acknowledged writes. For production data, use an internal disk")]
    internal static partial void FullSyncUnsupported(ILogger logger, string folder);
}
