namespace Catga.Outbox;

/// <summary>The messages that one run of a handler has enqueued.</summary>
/// <param name="outbox">The outbox of the handler's scope.</param>
/// <param name="outer">The session of the handler that has sent the request; null if there is none.</param>
/// <param name="request">The type of the request; null for a session that a save has started.</param>
internal sealed class OutboxSession(OutboxBuffer outbox, OutboxSession? outer, Type? request)
{
    private readonly Lock _lock = new();
    private List<EnqueuedMessage> _messages = [];
    private bool _isClosed;

    internal bool IsClosed => Volatile.Read(ref _isClosed);

    internal bool HasMessages
    {
        get
        {
            lock (_lock)
                return _messages.Count > 0;
        }
    }

    internal OutboxSession? Find(OutboxBuffer owner) => owner == outbox ? this : outer?.Find(owner);

    internal void Add(EnqueuedMessage message)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                throw new InvalidOperationException(
                    "The handler has already returned, so the message cannot be stored. Enqueue it earlier.");
            }

            _messages.Add(message);
        }
    }

    /// <summary>Returns an action that discards later messages; null if this session serves another request.</summary>
    internal Action? CreateSavepoint(Type owner)
    {
        lock (_lock)
        {
            // TakeMessages replaces the list.
            (List<EnqueuedMessage> list, int count) = (_messages, _messages.Count);
            return owner != request ? null : () =>
            {
                lock (_lock)
                    _messages = _messages == list ? list[..count] : [];
            };
        }
    }

    internal IReadOnlyList<EnqueuedMessage> TakeMessages()
    {
        lock (_lock)
        {
            List<EnqueuedMessage> taken = _messages;
            _messages = [];
            return taken;
        }
    }

    internal void Close()
    {
        lock (_lock)
            _isClosed = true;
    }
}
