using System.Diagnostics.CodeAnalysis;

namespace Catga.Outbox;

/// <summary>
/// The messages that wait, in the order in which they were stored. This class decides which of them can be published.
/// It is not thread-safe.
/// </summary>
/// <remarks>
/// Each key has its own FIFO list, called a line, and so does each message without a key. If the first message in a
/// line has failed and must wait, the whole line is skipped, however long it is.
/// </remarks>
internal sealed class PendingMessages
{
    private readonly Dictionary<Guid, Entry> _entries = [];
    private readonly Dictionary<string, Line> _linesByKey = new(StringComparer.Ordinal);

    // The lines whose first message can be published, by the position of that message.
    private readonly SortedDictionary<long, Line> _free = [];

    // The messages that are delayed or have failed, by the time at which they are due.
    private readonly SortedDictionary<(DateTimeOffset DueAt, long Position), Entry> _waitingEntries = [];
    private long _lastPosition;

    internal int Count => _entries.Count;

    /// <summary>When the oldest message was stored; null when there is none.</summary>
    internal DateTimeOffset? Oldest => _entries.Values.Min(entry => (DateTimeOffset?)entry.Message.CreatedAt);

    internal bool Contains(Guid messageId) => _entries.ContainsKey(messageId);

    internal void Add(OutboxMessage message)
    {
        Entry entry = new(++_lastPosition, message);
        _entries.Add(message.Id, entry);
        if (message.DueAt is { } due)
            _waitingEntries.Add((due, entry.Position), entry);
        else
            JoinLine(entry);
    }

    internal bool TryGet(Guid messageId, [NotNullWhen(true)] out OutboxMessage? message)
    {
        message = _entries.GetValueOrDefault(messageId)?.Message;
        return message is not null;
    }

    internal ListedMessage? Find(Guid messageId) =>
        _entries.TryGetValue(messageId, out Entry? entry) ? ListedMessage.Pending(entry.Message, entry.Position) : null;

    /// <summary>Lists the messages in a state that come after a position, in any order.</summary>
    internal IEnumerable<ListedMessage> ListAfter(long position, MessageState state) => _entries.Values
        .Where(entry => entry.Position > position && (entry.Message.Attempts > 0) == (state == MessageState.Retried))
        .Select(entry => ListedMessage.Pending(entry.Message, entry.Position));

    /// <summary>Delays a failed message. It keeps its position, and later ones with its key wait too.</summary>
    internal void Hold(OutboxMessage failed)
    {
        Entry entry = _entries[failed.Id];
        LeaveLine(entry);
        if (entry.Message.DueAt is { } earlier)
            _waitingEntries.Remove((earlier, entry.Position));
        entry.Message = failed;
        JoinLine(entry, isHeld: true);
        _waitingEntries[(failed.DueAt!.Value, entry.Position)] = entry;
    }

    internal void Remove(Guid messageId)
    {
        if (!_entries.Remove(messageId, out Entry? entry))
            return;
        if (entry.Message.DueAt is { } due)
            _waitingEntries.Remove((due, entry.Position));
        LeaveLine(entry);
    }

    /// <summary>
    /// Finds the messages that can be published now. If a message has failed and must wait, later messages with the
    /// same key wait too, so that they keep their order. They do not wait for a message that is only delayed.
    /// </summary>
    internal IEnumerable<OutboxMessage> DueAt(DateTimeOffset now)
    {
        Wake(now);
        PriorityQueue<IEnumerator<Entry>, long> open = new();
        using SortedDictionary<long, Line>.Enumerator lines = _free.GetEnumerator();
        bool hasLine = lines.MoveNext();
        while (hasLine || open.Count > 0)
        {
            if (hasLine && (!open.TryPeek(out _, out long next) || lines.Current.Key < next))
            {
                IEnumerator<Entry> line = lines.Current.Value.Entries.Values.GetEnumerator();
                line.MoveNext();
                open.Enqueue(line, line.Current.Position);
                hasLine = lines.MoveNext();
                continue;
            }

            IEnumerator<Entry> first = open.Dequeue();
            yield return first.Current.Message;
            if (first.MoveNext() && !first.Current.IsHeld)
                open.Enqueue(first, first.Current.Position);
        }
    }

    /// <summary>Finds when the next waiting message is due; null when no message waits for a time.</summary>
    internal DateTimeOffset? NextDueAfter(DateTimeOffset now)
    {
        Wake(now);
        return _waitingEntries.Count == 0 ? null : _waitingEntries.First().Key.DueAt;
    }

    private void Wake(DateTimeOffset now)
    {
        while (_waitingEntries.Count > 0 && _waitingEntries.First() is { Key.DueAt: var due } first && due <= now)
        {
            _waitingEntries.Remove(first.Key);
            LeaveLine(first.Value);
            JoinLine(first.Value);
        }
    }

    private void JoinLine(Entry entry, bool isHeld = false)
    {
        Line? line = null;
        if (entry.Message.Key is { } key && !_linesByKey.TryGetValue(key, out line))
            _linesByKey.Add(key, line = new Line());
        entry.IsHeld = isHeld;
        entry.Line = line ?? new Line();
        Change(entry.Line, entries => entries.Add(entry.Position, entry));
    }

    private void LeaveLine(Entry entry)
    {
        if (entry.Line is not { } line)
            return;
        entry.Line = null;
        Change(line, entries => entries.Remove(entry.Position));
        if (line.Entries.Count == 0 && entry.Message.Key is { } key)
            _linesByKey.Remove(key);
    }

    private void Change(Line line, Action<SortedDictionary<long, Entry>> change)
    {
        if (line.Entries.Count > 0)
            _free.Remove(line.Entries.First().Key);
        change(line.Entries);
        if (line.Entries.Count > 0 && line.Entries.First().Value is { IsHeld: false } first)
            _free.Add(first.Position, line);
    }

    private sealed class Line
    {
        internal SortedDictionary<long, Entry> Entries { get; } = [];
    }

    private sealed class Entry(long position, OutboxMessage message)
    {
        internal long Position => position;

        internal OutboxMessage Message { get; set; } = message;

        /// <summary>The line of the message; null while it is only delayed.</summary>
        internal Line? Line { get; set; }

        internal bool IsHeld { get; set; }
    }
}
