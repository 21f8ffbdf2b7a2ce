using System.Runtime.InteropServices;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>Tracks which entries the journal contains and where they are.</summary>
internal sealed class LogMap
{
    private readonly List<RecordLocation> _locations = [];
    private int _droppedCount;

    /// <summary>The index before the first entry.</summary>
    public LogIndex Start { get; private set; }

    public Term StartTerm { get; private set; }

    public LogIndex LastIndex => new(Start.Value + Count);

    public Term LastTerm => IsEmpty ? StartTerm : _locations[^1].Term;

    public bool IsEmpty => Count == 0;

    private int Count => _locations.Count - _droppedCount;

    public RecordLocation this[LogIndex index] => _locations[_droppedCount + (int)(index.Value - Start.Value) - 1];

    public bool Has(LogIndex index) => index > Start && index <= LastIndex;

    public bool MatchesTerm(LogIndex index, Term term) =>
        index == Start ? StartTerm == term : Has(index) && this[index].Term == term;

    public Term? TermAt(LogIndex index) => index == Start ? StartTerm : Has(index) ? this[index].Term : null;

    public void Append(RecordLocation location) => _locations.Add(location);

    /// <summary>Removes the entries from an index on. If it precedes the log's start, the log starts there.</summary>
    public void TruncateFrom(LogIndex index, Term termBefore)
    {
        if (index <= Start)
        {
            Reset(index.Previous, termBefore);
            return;
        }

        int first = _droppedCount + (int)(index.Value - Start.Value) - 1;
        if (first < _locations.Count)
            _locations.RemoveRange(first, _locations.Count - first);
    }

    public void Reset(LogIndex start, Term startTerm)
    {
        _locations.Clear();
        _droppedCount = 0;
        Start = start;
        StartTerm = startTerm;
    }

    public void DropUpTo(LogIndex index)
    {
        if (index <= Start)
            return;

        index = LogIndex.Min(index, LastIndex);
        Term term = TermAt(index)!.Value;
        _droppedCount += (int)(index.Value - Start.Value);
        Start = index;
        StartTerm = term;
        if (_droppedCount > 1024 && _droppedCount > _locations.Count / 2)
        {
            _locations.RemoveRange(0, _droppedCount);
            _droppedCount = 0;
        }
    }
}

/// <summary>The position of an entry's record in the journal.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct RecordLocation(Term Term, long Segment, long Offset);
