using Catga.Raft.Identity;

namespace Catga.Raft.Log;

/// <summary>Holds the newest entries in memory. Older entries are only on the disk.</summary>
internal sealed class LogTail(LogIndex first)
{
    private readonly List<LogEntry> _entries = [];

    // The entries before this offset have been removed. The list is compacted when they are more than half of it.
    private int _offset;

    /// <summary>The index of the first entry in memory, or of the next one if there is none.</summary>
    public LogIndex First { get; private set; } = first;

    public long SizeBytes { get; private set; }

    private LogIndex End => First + (_entries.Count - _offset);

    public void Append(LogEntry entry)
    {
        _entries.Add(entry);
        SizeBytes += entry.SizeBytes;
    }

    public void TruncateFrom(LogIndex index)
    {
        while (End > index && _entries.Count > _offset)
        {
            SizeBytes -= _entries[^1].SizeBytes;
            _entries.RemoveAt(_entries.Count - 1);
        }
    }

    public void ForgetBefore(LogIndex index)
    {
        while (First < index && _offset < _entries.Count)
            ForgetFirst();
        if (First < index)
            First = index;
    }

    /// <summary>Removes the oldest entries, at most up to an index, until the rest is small enough.</summary>
    public void ForgetUntilSmallerThan(long sizeBytes, LogIndex upTo)
    {
        while (SizeBytes > sizeBytes && First <= upTo && _offset < _entries.Count)
            ForgetFirst();
    }

    /// <summary>Returns entries from an index on, within the limits but at least one.</summary>
    public LogEntry[] Read(LogIndex from, LogIndex to, int maxEntries, int maxBytes)
    {
        int begin = _offset + (int)(from.Value - First.Value);
        int end = Math.Min(begin + (int)Math.Min(maxEntries, to.Value - from.Value + 1), _entries.Count);
        long size = 0;
        int count = 0;
        while (begin + count < end && (count == 0 || size + _entries[begin + count].SizeBytes <= maxBytes))
            size += _entries[begin + count++].SizeBytes;
        return [.. _entries.GetRange(begin, count)];
    }

    private void ForgetFirst()
    {
        SizeBytes -= _entries[_offset].SizeBytes;
        _entries[_offset++] = null!;
        First = First.Next;
        if (_offset > 64 && _offset > _entries.Count / 2)
        {
            _entries.RemoveRange(0, _offset);
            _offset = 0;
        }
    }
}
