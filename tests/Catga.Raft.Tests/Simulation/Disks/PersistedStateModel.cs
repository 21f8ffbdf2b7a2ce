namespace Catga.Raft.Tests.Simulation.Disks;

/// <summary>A model of a node's storage as plain data, to which writes can be applied.</summary>
internal sealed class PersistedStateModel(SnapshotPoint start)
{
    private readonly List<LogEntry> _entries = [];
    private readonly List<byte> _incoming = [];

    public Term Term { get; private set; }

    public MemberId? VotedFor { get; private set; }

    public TimeSpan LongestPromise { get; private set; }

    public LogPosition? LastAcknowledged { get; private set; }

    public LogIndex Committed { get; private set; }

    public SnapshotPoint Snapshot { get; private set; } = start;

    public byte[] SnapshotContent { get; private set; } = [];

    /// <summary>All stored entries. The snapshot may cover some of them.</summary>
    public IReadOnlyList<LogEntry> Entries => _entries;

    public DurableState Durable => new(Snapshot)
    {
        Term = Term,
        VotedFor = VotedFor,
        LongestPromise = LongestPromise,
        LastAcknowledged = LastAcknowledged,
        Committed = Committed,
        Entries = [.. _entries.Where(entry => entry.Index > Snapshot.Index)],
    };

    public PersistedStateModel Copy()
    {
        PersistedStateModel copy = new(Snapshot)
        {
            Term = Term,
            VotedFor = VotedFor,
            LongestPromise = LongestPromise,
            LastAcknowledged = LastAcknowledged,
            Committed = Committed,
            SnapshotContent = SnapshotContent,
        };
        copy._entries.AddRange(_entries);
        return copy;
    }

    public void Store(RaftEffect effect)
    {
        switch (effect)
        {
            case RaftEffect.PersistVote vote:
                (Term, VotedFor) = (vote.Term, vote.VotedFor);
                (LastAcknowledged, LongestPromise) = (vote.LastAcknowledged, vote.LongestPromise);
                break;
            case RaftEffect.PersistEntries write:
                _entries.AddRange(write.Entries);
                Committed = LogIndex.Max(Committed, write.Committed);
                break;
            case RaftEffect.TruncateSuffix cut:
                _entries.RemoveAll(entry => entry.Index >= cut.From);
                break;
            case RaftEffect.DropPrefix cut:
                _entries.RemoveAll(entry => entry.Index <= cut.UpTo);
                break;
            case RaftEffect.WriteSnapshot piece when piece.Offset > _incoming.Count:
                throw new InvariantViolationException($"A snapshot with a gap: {piece.Offset} after {_incoming.Count} bytes");
            case RaftEffect.WriteSnapshot piece:
                _incoming.RemoveRange((int)piece.Offset, _incoming.Count - (int)piece.Offset);
                _incoming.AddRange(piece.Content.Span);
                break;
            case RaftEffect.InstallSnapshot install:
                (Snapshot, SnapshotContent) = (install.Point, [.. _incoming]);
                _incoming.Clear();
                _entries.Clear();
                break;
        }
    }

    /// <summary>Publishes a snapshot that the node created. Returns false if it is not the newest one.</summary>
    public bool Publish(SnapshotPoint point, byte[] content)
    {
        if (point.Index <= Snapshot.Index)
            return false;

        (Snapshot, SnapshotContent) = (point, content);
        return true;
    }

    /// <summary>Discards the chunks of a partially received snapshot, as a restart does.</summary>
    public void ForgetIncoming() => _incoming.Clear();

    /// <summary>Whether this state equals the one that a storage has loaded.</summary>
    public bool Is(DurableState loaded, ReadOnlySpan<byte> snapshotContent)
    {
        if (loaded.Term != Term || loaded.VotedFor != VotedFor || loaded.LastAcknowledged != LastAcknowledged
            || loaded.LongestPromise != LongestPromise || loaded.Snapshot != Snapshot
            || !snapshotContent.SequenceEqual(SnapshotContent))
        {
            return false;
        }

        int skipped = _entries.FindIndex(entry => entry.Index > Snapshot.Index);
        int expected = skipped < 0 ? 0 : _entries.Count - skipped;
        if (loaded.Entries.Count != expected)
            return false;

        for (int i = 0; i < expected; i++)
        {
            if (!StateMachineSafetyChecker.AreSame(loaded.Entries[i], _entries[skipped + i]))
                return false;
        }

        return true;
    }
}
