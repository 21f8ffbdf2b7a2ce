using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Tests.Simulation.Disks;

/// <summary>
/// Records, across restarts of a node, what its storage has written and reported as durable, and compares that with
/// what the node loads at its next startup.
/// </summary>
internal sealed class DurabilityChecker(MemberId self, PersistedStateModel durable)
{
    private readonly PersistedStateModel _durable = durable;
    private readonly List<Action> _unsynced = [];

    // The storage can keep these open after they are replaced.
    private readonly Dictionary<SnapshotPoint, byte[]> _readSnapshots = [];

    private StoredIdentity? _identity;
    private StoredIdentity? _newIdentity;

    /// <summary>Returns a copy for a copied disk, or null while a write is in progress.</summary>
    public DurabilityChecker? TryCopy() => _unsynced.Count > 0 || _identity is null || _identity != _newIdentity
        ? null
        : new DurabilityChecker(self, _durable.Copy()) { _identity = _identity, _newIdentity = _identity };

    public void SavingIdentity(StoredIdentity identity) => _newIdentity = identity;

    public void SavedIdentity() => _identity = _newIdentity;

    /// <summary>
    /// Called when a restarted node opens the storage. An identity that was being saved may be missing.
    /// </summary>
    public void Opened(StoredIdentity? found)
    {
        if (found != _identity && found != _newIdentity)
            throw Broken("has forgotten who it is");
        _identity = found;
    }

    public void Written(RaftEffect effect)
    {
        // Any prefix of the entries can survive a crash, so each entry is a separate step.
        if (effect is RaftEffect.PersistEntries write)
        {
            foreach (LogEntry entry in write.Entries)
                _unsynced.Add(() => _durable.Store(new RaftEffect.PersistEntries([entry])));
        }
        else
        {
            _unsynced.Add(() => _durable.Store(effect));
        }
    }

    public void Publishing(SnapshotPoint point, byte[] content) =>
        _unsynced.Add(() => _durable.Publish(point, content));

    public void Synced()
    {
        foreach (Action step in _unsynced)
            step();
        _unsynced.Clear();
    }

    public void Loaded(DurableState found, ReadOnlySpan<byte> snapshotContent)
    {
        int survived = 0;
        while (!_durable.Is(found, snapshotContent))
        {
            if (survived == _unsynced.Count)
                throw Broken($"finds another state than it has stored: {Describe(found)}");

            _unsynced[survived++]();
        }

        _unsynced.Clear();
        _durable.ForgetIncoming();
    }

    public void Read(LogIndex from, IReadOnlyList<LogEntry> read)
    {
        LogIndex index = from;
        foreach (LogEntry entry in read)
        {
            LogEntry? stored = _durable.Entries.FirstOrDefault(one => one.Index == index);
            if (stored is not null && !StateMachineSafetyChecker.AreSame(stored, entry))
                throw Broken($"reads {entry} where it has stored {stored}");
            if (entry.Index != index)
                throw Broken($"reads {entry} where it was asked for {index}");

            index = index.Next;
        }
    }

    public void Read(SnapshotPiece piece)
    {
        _readSnapshots[_durable.Snapshot] = _durable.SnapshotContent;
        if (!_readSnapshots.TryGetValue(piece.Point, out byte[]? stored)
            || !piece.Content.Span.SequenceEqual(stored.AsSpan((int)piece.Offset, piece.Content.Length))
            || piece.IsLast != (piece.Offset + piece.Content.Length == stored.Length))
            throw Broken($"reads another snapshot than it has stored, at {piece.Offset}");
    }

    private string Describe(DurableState found) =>
        $"term {found.Term} and {found.Snapshot.Index} to {Last(found.Snapshot, found.Entries)}, not "
        + $"term {_durable.Term} and {_durable.Snapshot.Index} to {Last(_durable.Snapshot, _durable.Entries)}";

    private static string Last(SnapshotPoint snapshot, IReadOnlyList<LogEntry> entries) =>
        entries.Count == 0 ? snapshot.Index.ToString() : entries[^1].ToString();

    private InvariantViolationException Broken(string how) => new($"Durability: {self} {how}");
}
