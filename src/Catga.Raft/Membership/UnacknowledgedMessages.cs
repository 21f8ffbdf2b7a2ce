namespace Catga.Raft.Membership;

/// <summary>The messages with entries or snapshot chunks that a follower has not acknowledged yet.</summary>
internal sealed class UnacknowledgedMessages
{
    private readonly Queue<(long End, int Bytes, long Round, TimeSpan SentAt)> _messages = new();

    public int Count => _messages.Count;

    public long Bytes { get; private set; }

    /// <summary>When the oldest message was sent; null if there is none.</summary>
    public TimeSpan? OldestSentAt => _messages.Count > 0 ? _messages.Peek().SentAt : null;

    /// <summary>Adds a message that ends at a log index or at an offset in the snapshot.</summary>
    public void Add(long end, int bytes, long round, TimeSpan sentAt)
    {
        _messages.Enqueue((end, bytes, round, sentAt));
        Bytes += bytes;
    }

    /// <summary>Removes the messages that end at or before a position, and returns their size.</summary>
    public long Acknowledge(long end)
    {
        long before = Bytes;
        while (_messages.Count > 0 && _messages.Peek().End <= end)
            Bytes -= _messages.Dequeue().Bytes;
        return before - Bytes;
    }

    /// <summary>Returns true if a message was lost, because the reply to a later round arrived first.</summary>
    /// <remarks>No timeout decides this, because a slow link can delay a message for any length of time.</remarks>
    public bool HasLost(long answeredRound) => _messages.Count > 0 && _messages.Peek().Round < answeredRound;

    public void Clear()
    {
        _messages.Clear();
        Bytes = 0;
    }
}
