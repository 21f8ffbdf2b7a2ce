using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>Finds and reads the segments of a journal, and determines where the log ends.</summary>
internal sealed class JournalOpener(IFileSystem files, StorageSettings settings, ILogger logger)
{
    private readonly List<Segment> _segments = [];
    private readonly JournalReplay _replay = new();
    private ulong? _nextBatch;
    private bool _isTorn;
    private bool _isShort;
    private bool _isTailJustBegun;

    /// <summary>Returns true if a segment in a folder without an identity was never used.</summary>
    public static bool IsUnused(IFileSystem files, string name)
    {
        using Segment segment = new(Segment.NumberOf(name)!.Value, files.Open(name), growBytes: Sector.Bytes);
        return IsJustBegun(segment);
    }

    /// <summary>Reads the journal, removes an incomplete batch at its end, and makes the rest durable.</summary>
    /// <param name="start">The newest snapshot or the start of the cluster. The log must reach back to it.</param>
    /// <param name="isSnapshot">True if the point is a snapshot, which can be newer than the log.</param>
    public Journal Open(SnapshotPoint start, bool isSnapshot)
    {
        try
        {
            return OpenAll(start, isSnapshot);
        }
        catch
        {
            _segments.ForEach(segment => segment.Dispose());
            throw;
        }
    }

    private Journal OpenAll(SnapshotPoint start, bool isSnapshot)
    {
        long[] numbers = [.. files.List().Select(Segment.NumberOf).OfType<long>().Order()];
        if (numbers.Length == 0)
            throw new NodeStorageException("The log is missing, although the node has an identity.", files.Folder, 0);

        int first = numbers.Length - 1;
        while (first > 0 && numbers[first - 1] == numbers[first] - 1)
            first--;
        int end = first;
        while (end < numbers.Length && ReadSegment(numbers[end], end == numbers.Length - 1, end == first))
            end++;
        CheckReach(start, isSnapshot, numbers[first]);

        // All checks are done, so the folder can be changed from here on.
        Finish();
        foreach (long leftover in numbers.Where(number => number < numbers[first] || number > _segments[^1].Number))
            Delete(Segment.NameOf(leftover), isObsolete: leftover < numbers[first]);
        return new Journal(files, settings, _segments, _replay, _nextBatch!.Value);
    }

    // Returns true if the log continues in the next segment.
    private bool ReadSegment(long number, bool isNewest, bool isFirst)
    {
        string name = Segment.NameOf(number);
        Segment segment = new(number, files.Open(name), settings.GrowBytes);
        _segments.Add(segment);
        SegmentReader reader = new(segment);
        segment.GrowBytes = reader.Header.GrowBytes;
        _replay.Enter(segment, reader, isFirst ? null : _nextBatch);
        int batches = 0;
        while (reader.ReadBatch())
        {
            _replay.ApplyRecord(segment, reader);
            batches++;
        }

        // The first batch is durable before anything refers to the segment.
        if (batches == 0)
            throw new NodeStorageException("The initial term and vote are missing.", name, Sector.Bytes);

        segment.End = reader.End;
        _nextBatch = reader.NextBatch;
        (_isTorn, _isShort, _isTailJustBegun) = (reader.IsTorn, reader.IsShort, batches == 1);
        if (_replay.Successor is not { } successor)
        {
            RefuseWhatFollows(segment, isNewest);
            return false;
        }

        if (_isTorn)
            throw new NodeStorageException("There is data after the end of the segment.", name, reader.End);
        if (successor != number + 1 || isNewest)
        {
            throw new NodeStorageException(
                "The log continues in this segment, which is missing.", Segment.NameOf(successor), 0);
        }

        return true;
    }

    // A new segment is created before the previous one refers to it. Until then it contains only its beginning.
    private void RefuseWhatFollows(Segment tail, bool isNewest)
    {
        if (isNewest)
            return;

        string next = Segment.NameOf(tail.Number + 1);
        using Segment following = new(tail.Number + 1, files.Open(next), settings.GrowBytes);
        if (files.List().Contains(Segment.NameOf(tail.Number + 2)) || !IsJustBegun(following))
        {
            throw new NodeStorageException(
                $"The end of the segment is missing, because the log continues in {next}.", tail.Name, tail.End);
        }
    }

    private static bool IsJustBegun(Segment segment)
    {
        try
        {
            SegmentReader reader = new(segment);
            return !reader.ReadBatch() || (!reader.ReadBatch() && !reader.IsTorn);
        }
        catch (NodeStorageException) when (IsUnwritten(segment))
        {
            return true; // Even the beginning of the segment was not durable.
        }
    }

    private static bool IsUnwritten(Segment segment)
    {
        Span<byte> sector = stackalloc byte[Sector.Bytes];
        int length = segment.File.Read(0, sector);
        return length < sector.Length || Sector.IsZero(sector);
    }

    private void CheckReach(SnapshotPoint start, bool isSnapshot, long firstSegment)
    {
        LogMap map = _replay.Map;
        if (map.Start > start.Index)
        {
            throw new NodeStorageException(
                $"The log must reach back to entry {start.Index}, but the oldest segment begins after entry "
                + $"{map.Start}. A segment or a snapshot is missing.", Segment.NameOf(firstSegment - 1), 0);
        }

        if (!isSnapshot && !map.MatchesTerm(start.Index, start.Term) && (!map.IsEmpty || map.Start > LogIndex.Zero))
        {
            throw new NodeStorageException(
                $"The log does not contain entry {start.Index} of term {start.Term}, where its cluster started. It "
                + "belongs to another cluster, or the snapshot is missing.", Segment.NameOf(firstSegment), 0);
        }
    }

    private void Finish()
    {
        Segment tail = _segments[^1];
        if (_isTorn)
            NodeStorageLog.TornTailCut(logger, files.Folder, tail.Name, tail.End);
        if (_isTorn || _isShort)
            tail.Cut();

        // If a process was killed, its last writes may only be in the page cache. What was read now will be
        // acknowledged, so it must be made durable first.
        tail.File.Sync(DiskSyncReason.FoundLog);
        if (_isTailJustBegun && _segments.Count > 1)
            _segments[^2].File.Sync(DiskSyncReason.FoundLog);
    }

    // The number of a segment after the end of the log is used again, so its deletion cannot be postponed.
    private void Delete(string name, bool isObsolete)
    {
        NodeStorageLog.LeftoverDeleted(logger, files.Folder, name);
        if (isObsolete)
            files.DeleteObsolete(name);
        else
            files.Delete(name);
    }
}
