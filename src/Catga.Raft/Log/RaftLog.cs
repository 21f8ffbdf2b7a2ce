using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Catga.Raft.Identity;
using Catga.Raft.Invariants;
using Catga.Raft.Membership;

namespace Catga.Raft.Log;

/// <summary>The log of a node: the terms of all entries, and the newest entries themselves.</summary>
/// <remarks>
/// Start ≤ CommitIndex ≤ LastIndex, and PersistedIndex ≤ LastIndex. A leader may commit entries that its own disk does
/// not hold yet. Memory holds all entries that are not yet both committed and durable, and as many earlier ones as fit.
/// </remarks>
internal sealed class RaftLog
{
    private readonly int _maxBytesInMemory;

    // The size of each entry after Start.
    private readonly List<int> _sizes = [];
    private RunLengthEncodedTerms _terms;
    private LogTail _tail;

    public RaftLog(SnapshotPoint snapshot, IReadOnlyList<LogEntry> entries, int maxBytesInMemory)
    {
        _maxBytesInMemory = maxBytesInMemory;
        Reset(snapshot);
        foreach (LogEntry entry in entries)
            Append(entry);
        PersistedIndex = LastIndex;
    }

    /// <summary>The newest snapshot, or the start of the cluster if there is none.</summary>
    public SnapshotPoint Snapshot { get; private set; }

    /// <summary>The index before the first entry that can still be sent to followers.</summary>
    public LogIndex Start => _terms.Start;

    public LogIndex LastIndex => _terms.Last;

    public Term LastTerm => _terms.LastTerm;

    public LogPosition Last => new(LastIndex, LastTerm);

    /// <summary>The highest entry that is known to be committed. It is never removed (Raft §5.4.3).</summary>
    public LogIndex CommitIndex { get; private set; }

    /// <summary>The highest index that was known to be committed before the node started.</summary>
    public LogIndex CommittedBefore { get; init; }

    /// <summary>The last entry that is durable on this node's own disk.</summary>
    public LogIndex PersistedIndex { get; private set; }

    /// <summary>The configurations in the log. The latest applies even if uncommitted (dissertation §4.1).</summary>
    public ConfigurationHistory Configurations { get; private set; }

    public Term? TermAt(LogIndex index) => _terms.At(index);

    /// <summary>Performs the consistency check of Raft §5.3. Entries before the log's start always match.</summary>
    public bool Contains(LogIndex index, Term term) => index < Start || TermAt(index) == term;

    /// <summary>
    /// Returns true if this log lacks an entry that another node knows to be committed, although it should have it.
    /// Every leader of a later term has all committed entries, and so has every log that ends with an entry of such a
    /// leader (Raft §5.4.3).
    /// </summary>
    public bool Contradicts(LogPosition committed, Term committedIn) =>
        LastTerm > committedIn && !Contains(committed.Index, committed.Term);

    public LogIndex LastAtMost(LogIndex index, Term term) => _terms.LastAtMost(index, term);

    public bool HasRoomFor(int sizeBytes) => _tail.SizeBytes + sizeBytes <= _maxBytesInMemory;

    public bool IsInMemory(LogIndex index) => index >= _tail.First;

    public LogEntry[] Read(LogIndex from, LogIndex to, int maxEntries, int maxBytes) =>
        _tail.Read(from, to, maxEntries, maxBytes);

    public void Append(LogEntry entry)
    {
        Invariant.Holds(entry.Index == LastIndex.Next, "The log has no gaps.");
        Invariant.Holds(entry.Term >= LastTerm, "Terms rise along the log.");
        _terms.Append(entry.Term);
        _tail.Append(entry);
        _sizes.Add(entry.SizeBytes);
        if (entry.Configuration is { } configuration)
            Configurations.Add(entry.Index, configuration);
    }

    public void TruncateFrom(LogIndex index)
    {
        if (index <= CommitIndex || index <= CommittedBefore)
            throw new ReplacedEntriesException();
        _terms.TruncateFrom(index);
        _tail.TruncateFrom(index);
        CollectionsMarshal.SetCount(_sizes, (int)(LastIndex.Value - Start.Value));
        Configurations.TruncateFrom(index);
        PersistedIndex = LogIndex.Min(PersistedIndex, LastIndex);
    }

    /// <summary>Records that an entry is durable, unless another one has replaced it in the meantime.</summary>
    public void Persisted(LogIndex index, Term term)
    {
        if (TermAt(index) == term)
            PersistedIndex = LogIndex.Max(PersistedIndex, index);
    }

    /// <summary>Commits entries up to an index, and returns the newly committed ones.</summary>
    public LogEntry[] CommitTo(LogIndex index)
    {
        Invariant.Holds(index > CommitIndex && index <= LastIndex, "The commit index is in the log and only rises.");
        LogEntry[] committed = _tail.Read(CommitIndex.Next, index, int.MaxValue, int.MaxValue);
        CommitIndex = index;
        Trim();
        return committed;
    }

    /// <summary>Drops entries that a durable snapshot of this node's own state covers.</summary>
    public void Compact(LogIndex snapshotIndex, int entriesKept, long bytesKept, LogIndex keepsAfter)
    {
        Invariant.Holds(snapshotIndex <= CommitIndex, "A snapshot holds committed entries only (Raft §7).");
        if (snapshotIndex <= Snapshot.Index)
            return;

        Snapshot = new(snapshotIndex, TermAt(snapshotIndex)!.Value, Configurations.At(snapshotIndex));
        int dropped = (int)(LogIndex.Min(snapshotIndex, PersistedIndex).Value - Start.Value);
        while (dropped > 0 && entriesKept-- > 0 && (bytesKept -= _sizes[dropped - 1]) >= 0)
            dropped--;

        LogIndex start = LogIndex.Min(Start + dropped, keepsAfter);
        if (start <= Start)
            return;

        _sizes.RemoveRange(0, (int)(start.Value - Start.Value));

        _terms.MoveStart(start);
        _tail.ForgetBefore(start.Next);
        Configurations.ForgetBefore(start);
    }

    /// <summary>Replaces the whole log by a snapshot that came from the leader.</summary>
    public void Replace(SnapshotPoint snapshot)
    {
        if (snapshot.Index <= CommittedBefore && TermAt(snapshot.Index) is not null)
            throw new ReplacedEntriesException();
        Reset(snapshot);
    }

    [MemberNotNull(nameof(_terms), nameof(_tail), nameof(Snapshot), nameof(Configurations))]
    private void Reset(SnapshotPoint snapshot)
    {
        Snapshot = snapshot;
        _terms = new(snapshot.Index, snapshot.Term);
        _tail = new(snapshot.Index.Next);
        _sizes.Clear();
        Configurations = new(snapshot.Index, snapshot.Configuration);
        CommitIndex = snapshot.Index;
        PersistedIndex = snapshot.Index;
    }

    /// <summary>Reserves half of the memory limit for uncommitted entries.</summary>
    private void Trim() =>
        _tail.ForgetUntilSmallerThan(_maxBytesInMemory / 2, LogIndex.Min(CommitIndex, PersistedIndex));
}
