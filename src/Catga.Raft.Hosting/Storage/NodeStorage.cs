using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage.Files;
using Catga.Raft.Hosting.Storage.Journals;
using Catga.Raft.Hosting.Storage.Snapshots;

namespace Catga.Raft.Hosting.Storage;

/// <summary>The state of a node in one folder, on a disk or in memory: identity, journal and snapshots.</summary>
/// <remarks>
/// After a failure it is not known what has been written, so all further calls are rejected. Only a restart, which
/// reads the state again, can find out.
/// </remarks>
internal sealed class NodeStorage : IRaftStorage
{
    private readonly IFileSystem _files;
    private readonly StorageSettings _settings;
    private readonly ILogger _logger;
    private readonly SnapshotStore _snapshots;
    private LostFileDetector? _lostFiles;
    private Journal? _journal;
    private Exception? _failure;

    private NodeStorage(IFileSystem files, StorageSettings settings, ILogger logger)
    {
        _files = files;
        _settings = settings;
        _logger = logger;

        // If a process was killed, its last file names may not be durable. The node will rely on what is read here.
        files.SyncNames(DiskSyncReason.FoundNames);
        IReadOnlyList<string> names = files.List();
        if (names.Contains(IdentityFile.Name))
            Identity = IdentityFile.Read(files);
        else
            DeleteUnfinished(names);
        _snapshots = new SnapshotStore(files);
    }

    public StoredIdentity? Identity { get; private set; }

    private Journal Journal => _journal ?? throw new InvalidOperationException("The storage was not loaded.");

    private SnapshotPoint Start => _snapshots.Newest ?? Identity!.Founding!.Start;

    /// <summary>Opens the folder of a node on the disk, and locks it until the storage is disposed.</summary>
    public static NodeStorage OnDisk(string statePath, NodeId node, StorageSettings settings, ILogger logger)
    {
        string folder = FolderName.PathIn(statePath, node);
        RecoveryFolderNames.Refuse(folder);
        NodeStorage storage = Open(DiskFiles.Take(folder, new SharingRetry(logger)), settings, logger);
        storage._lostFiles = new LostFileDetector(storage._files.Folder, logger);
        return storage;
    }

    /// <summary>Creates a storage in memory, for a node that loses its state when it stops.</summary>
    public static NodeStorage InMemory(ILogger logger) => Open(new MemoryFiles(), StorageSettings.InMemory, logger);

    /// <summary>Opens a folder. The storage disposes it.</summary>
    public static NodeStorage Open(
        IFileSystem files, StorageSettings settings, ILogger logger, SharingRetry? retry = null)
    {
        try
        {
            return new NodeStorage(new RetryingFiles(files, retry ?? new SharingRetry(logger)), settings, logger);
        }
        catch (Exception exception)
        {
            files.Dispose();
            if (IsFileError(exception))
                throw AccessFailed(files.Folder, exception);
            if (exception is NodeStorageException { File: not null } damage)
                throw damage.WithFolder(files.Folder);
            throw;
        }
    }

    public void SaveIdentity(StoredIdentity identity) => RunGuarded(() =>
    {
        // The log is created before the identity. So if there is an identity without a log, the log has been lost.
        if (Identity is null)
            Journal.CreateFirst(_files, _settings);
        IdentityFile.Write(_files, identity);
        Identity = identity;
    });

    public DurableState Load() => RunGuarded(() =>
    {
        if (Identity?.Founding is null)
            throw new InvalidOperationException("The node has no cluster, so there is no state to load.");

        SnapshotPoint start = Start;
        _journal?.Dispose();
        _journal = new JournalOpener(_files, _settings, _logger).Open(start, _snapshots.Newest is not null);
        if (!_journal.MatchesTerm(start.Index, start.Term))
        {
            // A snapshot was installed, or was taken before the log was durable on this node, and then the process
            // ended.
            if (_snapshots.Newest is not null)
                NodeStorageLog.LogReplaced(_logger, _files.Folder, _journal.LastIndex, start.Index);
            _journal.StartAfter(start.Index, start.Term);
        }

        // After a restart, the node sends no entry before its snapshot.
        _journal.DropUpTo(start.Index);
        List<LogEntry> entries = _journal.Read(start.Index.Next, int.MaxValue, long.MaxValue);
        RaftEffect.PersistVote vote = _journal.LastVote.Term >= start.Term
            ? _journal.LastVote
            : new RaftEffect.PersistVote(start.Term, VotedFor: null);
        NodeStorageLog.Opened(_logger, _files.Folder, entries.Count, start.Index, vote.Term, _journal.SegmentCount);
        return new DurableState(start)
        {
            Term = vote.Term,
            VotedFor = vote.VotedFor,
            LastAcknowledged = vote.LastAcknowledged,
            LongestPromise = _journal.LastVote.LongestPromise,
            Committed = _journal.CommitIndex,
            Entries = entries,
        };
    });

    public void Write(RaftEffect effect) => RunGuarded(() => Perform(effect));

    public void Sync() => RunGuarded(() => Journal.Sync());

    public IReadOnlyList<LogEntry> ReadEntries(LogIndex from, int maxEntries, int maxBytes) =>
        RunGuarded(() => Journal.Read(from, maxEntries, maxBytes));

    public SnapshotPiece ReadSnapshot(LogIndex asked, long offset, int maxBytes) =>
        RunGuarded(() =>
            _snapshots.Read(asked, offset, maxBytes) ?? new SnapshotPiece(Start, 0, default, IsLast: true));

    public (SnapshotPoint Point, Stream Content) OpenSnapshot() =>
        RunGuarded(() => (Start, _snapshots.OpenNewest() ?? Stream.Null));

    public Stream CreateSnapshot(SnapshotPoint point) => RunGuarded(() => _snapshots.CreateOwn(point));

    public bool PublishSnapshot(SnapshotPoint point) => RunGuarded(() => _snapshots.PublishOwn(point));

    public LostFileProbe? CreateLostFileProbe() =>
        _journal is null ? null : _lostFiles?.CreateProbe(ListNeededFiles(), _journal.Tail);

    public bool DetectLostFiles(LostFileProbe probe)
    {
        _lostFiles!.Evaluate(probe, ListNeededFiles());
        Journal.UsesOnlyOpenFiles = _snapshots.SkipsOwn = _lostFiles.AreFilesLost;
        return _lostFiles.AreFilesLost;
    }

    public void Dispose()
    {
        _journal?.Dispose();
        _snapshots.Dispose();
        _files.Dispose();
    }

    private List<string> ListNeededFiles()
    {
        List<string> names = [IdentityFile.Name, .. Journal.SegmentNames];
        if (_snapshots.Newest is { } snapshot)
            names.Add(SnapshotLayout.NameOf(snapshot));
        return names;
    }

    private void Perform(RaftEffect effect)
    {
        switch (effect)
        {
            case RaftEffect.PersistVote vote:
                Journal.Vote(vote);
                break;
            case RaftEffect.PersistEntries write:
                Journal.Append(write);
                break;
            case RaftEffect.TruncateSuffix cut:
                Journal.TruncateFrom(cut.From);
                break;
            case RaftEffect.DropPrefix cut:
                Journal.DropUpTo(cut.UpTo);
                _snapshots.CloseBefore(cut.UpTo);
                break;
            case RaftEffect.WriteSnapshot piece:
                _snapshots.WriteIncoming(piece.Point, piece.Offset, piece.Content.Span);
                break;
            case RaftEffect.InstallSnapshot install:
                // The effects before this one must be durable first.
                Journal.Sync();
                _snapshots.Install(install.Point);
                Journal.StartAfter(install.Point.Index, install.Point.Term);
                break;
            default:
                throw new InvalidOperationException($"The effect {effect.GetType().Name} cannot be stored.");
        }
    }

    // A folder without an identity is either new and incomplete, or has lost its identity. Only in the first case can
    // its files be deleted.
    private void DeleteUnfinished(IReadOnlyList<string> names)
    {
        foreach (string name in names)
        {
            bool isSegment = Segment.NumberOf(name) is not null;
            if (SnapshotLayout.IsName(name) || (isSegment && !JournalOpener.IsUnused(_files, name)))
            {
                throw new NodeStorageException(
                    $"The folder {_files.Folder} contains {name}, but the identity of its node is missing.",
                    IdentityFile.Name, 0);
            }
        }

        foreach (string name in names)
        {
            if (Segment.NumberOf(name) is not null || name == IdentityFile.TemporaryName)
                _files.Delete(name);
        }
    }

    private void RunGuarded(Action action) => RunGuarded(() =>
    {
        action();
        return true;
    });

    private T RunGuarded<T>(Func<T> action)
    {
        ThrowIfFailed();
        try
        {
            return action();
        }
        catch (Exception exception) when (RememberFailure(exception))
        {
            throw AccessFailed(_files.Folder, exception);
        }
        catch (NodeStorageException damage) when (damage.File is not null)
        {
            throw damage.WithFolder(_files.Folder);
        }
    }

    private void ThrowIfFailed()
    {
        if (_failure is not null)
        {
            throw new NodeStorageException(
                $"The storage in {_files.Folder} cannot be used after an earlier failure: {_failure.Message}",
                _failure);
        }
    }

    // This is used as an exception filter: every exception is remembered, but only file errors are caught.
    private bool RememberFailure(Exception exception)
    {
        _failure = exception;
        return IsFileError(exception);
    }

    private static bool IsFileError(Exception exception) => exception is IOException or UnauthorizedAccessException;

    private static NodeStorageException AccessFailed(string folder, Exception exception) => new(
        $"The node's state in {folder} cannot be read or written: {exception.Message} The node is stopping and does "
        + "not acknowledge unstored data.", exception);
}
