namespace Catga.Raft.Tests.Simulation;

/// <summary>Checks that a leader repeats no more than two windows of data while a link loses nothing.</summary>
internal sealed class RetransmissionLimitChecker(int windowBytes)
{
    private readonly Dictionary<(NodeId From, NodeId To), Traffic> _links = [];

    public void Sent(NodeId from, NodeId to, RaftMessage message)
    {
        if (message is not (AppendEntries { Entries.Count: > 0 } or SnapshotChunk))
            return;

        if (!_links.TryGetValue((from, to), out Traffic? traffic) || traffic.Term != message.Term)
            _links[(from, to)] = traffic = new Traffic(message.Term);
        if (message is SnapshotChunk chunk)
            traffic.Add(chunk.Point.Index, chunk.Offset, chunk.Content.Length);
        foreach (LogEntry entry in (message as AppendEntries)?.Entries ?? [])
            traffic.Add(entry.Index, offset: null, entry.SizeBytes);
        if (traffic.RepeatedBytes > 2 * windowBytes)
            throw new InvariantViolationException($"Bytes: {from} sends {traffic.RepeatedBytes} bytes to {to} again, although none was lost");
    }

    /// <summary>Starts counting again, because a node has lost its memory.</summary>
    public void Crashed(NodeId node)
    {
        foreach ((NodeId From, NodeId To) link in _links.Keys.Where(link => link.From == node || link.To == node).ToList())
            _links.Remove(link);
    }

    /// <summary>Starts counting again, because a message between two nodes was lost.</summary>
    public void Lost(NodeId one, NodeId other)
    {
        _links.Remove((one, other));
        _links.Remove((other, one));
    }

    private sealed class Traffic(Term term)
    {
        private readonly HashSet<(LogIndex Index, long? Offset)> _sent = [];

        public Term Term => term;

        public long RepeatedBytes { get; private set; }

        public void Add(LogIndex index, long? offset, int bytes) => RepeatedBytes += _sent.Add((index, offset)) ? 0 : bytes;
    }
}
