using System.Globalization;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>
/// The write-ahead log: term, vote and entries, divided into segments. Records are collected, and made durable with one
/// write and one sync.
/// </summary>
internal sealed class Journal : IDisposable
{
    // If more than this has been collected, it is written before the sync.
    private const int WriteAheadBytes = 256 * 1024;

    private readonly IFileSystem _files;
    private readonly StorageSettings _settings;
    private readonly List<Segment> _segments;
    private readonly LogMap _map;
    private readonly SectorBatch _batch = new();
    private bool _hasCoveredSegments;

    public Journal(
        IFileSystem files, StorageSettings settings, List<Segment> segments, JournalReplay found, ulong nextBatch)
    {
        _files = files;
        _settings = settings;
        _segments = segments;
        _map = found.Map;
        LastVote = found.LastVote;
        CommitIndex = found.CommitIndex;
        _batch.Begin(nextBatch, Tail.Number, Tail.End);
    }

    public RaftEffect.PersistVote LastVote { get; private set; }

    public LogIndex CommitIndex { get; private set; }

    public LogIndex LastIndex => _map.LastIndex;

    public int SegmentCount => _segments.Count;

    public IEnumerable<string> SegmentNames => _segments.Select(segment => segment.Name);

    public Segment Tail => _segments[^1];

    /// <summary>Whether no segments are created or deleted, because the folder is no longer that of this log.</summary>
    public bool UsesOnlyOpenFiles { get; set; }

    /// <summary>Creates the journal of a new node, and makes it durable.</summary>
    public static void CreateFirst(IFileSystem files, StorageSettings settings)
    {
        SectorBatch batch = new();
        batch.Begin(1, 1, Sector.Bytes);
        WriteVote(batch, new RaftEffect.PersistVote(Term.Zero, VotedFor: null));
        Segment.Create(files, new SegmentHeader(1, settings.GrowBytes, 1, LogIndex.Zero, Term.Zero), batch).Dispose();
    }

    public bool MatchesTerm(LogIndex index, Term term) => _map.MatchesTerm(index, term);

    public void Vote(RaftEffect.PersistVote vote)
    {
        LastVote = vote;
        WriteVote(_batch, vote);
    }

    public void Append(RaftEffect.PersistEntries write)
    {
        for (int i = 0; i < write.Entries.Count; i++)
            Append(write.Entries[i]);
        if (write.Committed <= CommitIndex)
            return;

        CommitIndex = write.Committed;
        _batch.BeginRecord(RecordKind.Commit).Index(CommitIndex);
        EndRecord();
    }

    public void TruncateFrom(LogIndex index)
    {
        if (_map.TermAt(index.Previous) is not { } termBefore)
        {
            throw new InvalidOperationException(
                $"The log cannot be truncated at {index}: it goes from {_map.Start} to {_map.LastIndex}.");
        }

        _map.TruncateFrom(index, termBefore);
        WritePosition(RecordKind.Truncation, new LogPosition(index, termBefore));
    }

    /// <summary>Removes all entries. The log continues after an entry that a snapshot covers.</summary>
    public void StartAfter(LogIndex index, Term term)
    {
        _map.Reset(index, term);
        WritePosition(RecordKind.Bootstrap, new LogPosition(index, term));
        _hasCoveredSegments = true;
    }

    /// <summary>Removes entries that a durable snapshot covers. The next sync deletes their segments.</summary>
    public void DropUpTo(LogIndex index)
    {
        _map.DropUpTo(index);
        _hasCoveredSegments = true;
    }

    /// <summary>Makes all collected records durable.</summary>
    public void Sync()
    {
        if (!_batch.IsEmpty)
        {
            Segment? next = _batch.EndOffset >= _settings.SegmentBytes && !UsesOnlyOpenFiles ? BeginNext() : null;
            Tail.Write(_batch.WriteOffset, _batch.SealWhole());
            Tail.File.Sync(DiskSyncReason.Batch);
            Tail.End = _batch.EndOffset;
            ulong number = _batch.Number + 1;
            if (next is not null)
            {
                _segments.Add(next);
                number++;
            }

            _batch.Begin(number, Tail.Number, Tail.End);
        }

        if (_hasCoveredSegments && !UsesOnlyOpenFiles)
            DeleteCovered();
    }

    /// <summary>Reads durable entries.</summary>
    public List<LogEntry> Read(LogIndex from, int maxEntries, long maxBytes)
    {
        List<LogEntry> entries = [];
        RecordReader reader = new();
        int segment = 0;
        for (LogIndex index = from; _map.Has(index) && entries.Count < maxEntries; index = index.Next)
        {
            RecordLocation location = _map[index];
            if (location.Segment == Tail.Number && location.Offset >= _batch.Start)
                break;

            while (_segments[segment].Number != location.Segment)
                segment++;
            LogEntry entry = reader.Read(_segments[segment], location, index);
            maxBytes -= entry.SizeBytes;
            if (maxBytes < 0 && entries.Count > 0)
                break;
            entries.Add(entry);
        }

        return entries;
    }

    public void Dispose() => _segments.ForEach(segment => segment.Dispose());

    private static void WriteVote(SectorBatch batch, RaftEffect.PersistVote vote)
    {
        ByteWriter record = batch.BeginRecord(RecordKind.Vote);
        record.Term(vote.Term);
        record.Flag(vote.VotedFor is not null);
        if (vote.VotedFor is { } candidate)
            record.Member(candidate);
        record.Flag(vote.LastAcknowledged is not null);
        if (vote.LastAcknowledged is { } position)
            record.Position(position);
        record.Number(vote.LongestPromise.Ticks);
        batch.EndRecord();
    }

    private void WritePosition(RecordKind kind, LogPosition position)
    {
        _batch.BeginRecord(kind).Position(position);
        EndRecord();
    }

    private void Append(LogEntry entry)
    {
        if (entry.Index != _map.LastIndex.Next)
            throw new InvalidOperationException($"Entry {entry.Index} cannot follow entry {_map.LastIndex}.");

        _map.Append(new RecordLocation(entry.Term, Tail.Number, _batch.Position));
        _batch.BeginRecord(RecordKind.Entry).Entry(entry);
        EndRecord();
    }

    private void EndRecord()
    {
        _batch.EndRecord();
        if (_batch.BufferedBytes < WriteAheadBytes)
            return;

        Tail.Write(_batch.WriteOffset, _batch.SealAllButLast());
        _batch.WrittenAllButLast();
    }

    // The next segment is durable before the batch that refers to it. So a missing segment can be detected.
    private Segment? BeginNext()
    {
        long number = Tail.Number + 1;
        SectorBatch first = new();
        first.Begin(_batch.Number + 1, number, Sector.Bytes);
        WriteVote(first, LastVote);
        SegmentHeader header = new(number, _settings.GrowBytes, first.Number, _map.LastIndex, _map.LastTerm);
        try
        {
            Segment next = Segment.Create(_files, header, first);
            _batch.BeginRecord(RecordKind.Successor).Number(number);
            _batch.EndRecord();
            return next;
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null; // The folder was deleted after its last check. The open segment grows instead.
        }
    }

    // The oldest segment is deleted first. If a deletion is postponed or a crash undoes it, the segment is deleted at
    // the latest when the log is opened.
    private void DeleteCovered()
    {
        long oldestNeeded = _map.IsEmpty ? Tail.Number : _map[_map.Start.Next].Segment;
        while (_segments[0].Number < oldestNeeded)
        {
            Segment covered = _segments[0];
            _segments.RemoveAt(0);
            covered.Dispose();
            _files.DeleteObsolete(covered.Name);
        }

        _hasCoveredSegments = false;
    }
}

/// <summary>A file of the log.</summary>
internal sealed class Segment : IDisposable
{
    private const string Prefix = "log-";

    private static readonly byte[] Zeros = new byte[64 * 1024];

    private long _length;

    public Segment(long number, IFile file, int growBytes)
    {
        Number = number;
        File = file;
        GrowBytes = growBytes;
        _length = file.Length;
    }

    public long Number { get; }

    public IFile File { get; }

    /// <summary>The number of bytes by which the file grows at a time. It is also part of the header.</summary>
    public int GrowBytes { get; set; }

    public string Name => NameOf(Number);

    /// <summary>The offset of the next batch.</summary>
    public long End { get; set; } = Sector.Bytes;

    public static string NameOf(long number) => Prefix + number.ToString("D16", CultureInfo.InvariantCulture);

    /// <summary>Returns the number of a segment from its file name, or null if the file is not a segment.</summary>
    public static long? NumberOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(name.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;

    /// <summary>Creates a segment with its header and first batch, and returns when both are durable.</summary>
    public static Segment Create(IFileSystem files, SegmentHeader header, SectorBatch firstBatch)
    {
        Segment segment = new(header.Number, files.Create(NameOf(header.Number)), header.GrowBytes);
        segment.File.Write(0, header.Encode());
        segment.Write(firstBatch.WriteOffset, firstBatch.SealWhole());
        segment.End = firstBatch.EndOffset;
        segment.File.Sync(DiskSyncReason.Segment);
        files.SyncNames(DiskSyncReason.SegmentName);
        return segment;
    }

    public void Write(long offset, ReadOnlySpan<byte> sectors)
    {
        File.Write(offset, sectors);
        long end = offset + sectors.Length;
        if (end > _length)
            FillWithZeros(end, RoundUp(end));
    }

    /// <summary>Overwrites an incomplete batch at the end with zeros.</summary>
    public void Cut() => FillWithZeros(End, RoundUp(Math.Max(_length, End)));

    public void Dispose() => File.Dispose();

    private void FillWithZeros(long from, long to)
    {
        for (long at = from; at < to; at += Zeros.Length)
            File.Write(at, Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, to - at)));
        _length = to;
    }

    private long RoundUp(long length) => (length + GrowBytes - 1) / GrowBytes * GrowBytes;
}
