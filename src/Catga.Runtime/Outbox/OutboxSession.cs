using Catga.Background;

namespace Catga.Outbox;

/// <summary>The messages that one run of a handler has enqueued.</summary>
/// <param name="outbox">The outbox of the handler's scope.</param>
/// <param name="outer">The session of the handler that has sent the request; null if there is none.</param>
/// <param name="request">The type of the request; null for a session that a save has started.</param>
/// <param name="identified">The request if it has an ID; otherwise null.</param>
internal sealed class OutboxSession(OutboxBuffer outbox, OutboxSession? outer, Type? request, IIdentified? identified)
    : IOutboxSession
{
    // The memory that a message needs until it is stored, excluding its payload.
    private const long BytesPerMessage = 2_000;

    private readonly Lock _lock = new();
    private List<EnqueuedMessage> _messages = [];
    private (List<EnqueuedMessage>? List, int Count, Dictionary<string, string> Names) _keyIndex;
    private long _bytes;
    private bool _isClosed;

    internal OutboxSession? Outer => outer;

    internal required object? Transaction { get; init; }

    internal IIdentified? Request => identified;

    internal bool IsClosed => Volatile.Read(ref _isClosed);

    internal OutboxSession? Find(OutboxBuffer owner) => owner == outbox ? this : outer?.Find(owner);

    /// <summary>Returns the name of a message with this key that this or an outer session has yet to store.</summary>
    /// <param name="key">The ordering key.</param>
    /// <param name="except">A transaction whose sessions are skipped; null if there is none.</param>
    internal string? FindPending(string key, object? except)
    {
        if (except is not null && except == Transaction)
            return outer?.FindPending(key, except);

        lock (_lock)
        {
            if (_isClosed)
                return null;

            // An import can search once per message. A list only grows until it is replaced.
            if (_keyIndex.List != _messages)
                _keyIndex = (_messages, 0, new(StringComparer.Ordinal));
            for (; _keyIndex.Count < _messages.Count; _keyIndex.Count++)
            {
                if (_messages[_keyIndex.Count] is { Delay.Ticks: 0, Envelope: { Key: { } added } envelope })
                    _keyIndex.Names[added] = envelope.Name;
            }

            if (_keyIndex.Names.TryGetValue(key, out string? name))
                return name;
        }

        return outer?.FindPending(key, except);
    }

    internal void Add(EnqueuedMessage message)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                throw new InvalidOperationException(
                    "The handler has already returned, so the message cannot be stored. Enqueue it earlier.");
            }

            _bytes = (_messages.Count == 0 ? 0 : _bytes) + BytesPerMessage + (2L * message.Envelope.Payload.Length);
            if (_bytes > MemoryBudget.OfCall)
            {
                throw new CatgaException(new CatgaError(
                    Cluster.ClusterErrorCodes.TooLarge,
                    $"The {_messages.Count + 1} messages of one handler need more than {MemoryBudget.OfCall >> 20} "
                    + "MiB, which is half of this process's memory. Split the work into several commands."));
            }

            _messages.Add(message);
        }
    }

    /// <summary>Returns an action that discards later messages; null if this session serves another request.</summary>
    internal Action? CreateSavepoint(Type owner)
    {
        lock (_lock)
        {
            // TakeMessages replaces the list, so capture the current one.
            List<EnqueuedMessage> list = _messages;
            int count = _messages.Count;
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

    public async ValueTask<CatgaError?> StoreAsync(IOutboxStore store, CancellationToken cancellationToken)
    {
        if (TakeMessages() is not [_, ..] messages)
            return null;

        // A handler without a transaction has saved its changes, so store its messages even if the caller cancels.
        using CommitGracePeriod grace = new(wasCancelled: false, leadershipLost: null, cancellationToken);
        return (await store.AppendAsync(messages, grace.Token).ConfigureAwait(false)).Error;
    }

    public void Close()
    {
        lock (_lock)
            _isClosed = true;
    }
}
