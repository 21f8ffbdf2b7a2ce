namespace Catga.Outbox;

/// <summary>
/// The messages that a running relay has taken. It publishes different keys in parallel, and messages with the same key
/// one after the other. It keeps each message until its outcome is reported to the store.
/// </summary>
/// <remarks>
/// A handler of the same process can also give its messages to this queue, so that the relay need not read them. It
/// reserves a slot before its transaction is committed. Otherwise, the relay could take the same message from the
/// store.
/// </remarks>
/// <param name="publisher">Publishes the messages.</param>
/// <param name="options">How many messages the queue can contain, and how many it publishes in parallel.</param>
/// <param name="cancellationToken">Cancelled when the relay stops. Nothing more is published then.</param>
internal sealed class RelayQueue(
    MessagePublisher publisher, OutboxRelayOptions options, CancellationToken cancellationToken)
{
    /// <summary>Below this many messages, the relay is nearly idle.</summary>
    internal const int Few = 16;

    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, OutboxMessage> _messages = [];
    private readonly HashSet<Guid> _reservedIds = [];
    private readonly PreclaimedMessages _preclaimed = new();

    // The messages that wait behind the one being published, by key; null after a failure, until it is reported.
    private readonly Dictionary<string, Queue<OutboxMessage>?> _keys = new(StringComparer.Ordinal);
    private readonly RelayLaneScheduler _lanes = new(options.Parallelism);

    // In real time, because a test that stops the clock must get its messages too.
    private readonly MessageBatcher _batcher = new(options.Linger, TimeProvider.System);

    // Messages are published in the relay's execution context, even if a handler passed them in.
    private readonly ExecutionContext _flow = ExecutionContext.Capture()!;
    private RelayOutcome _outcome = new();

    // The messages that may have been published, and that the store still has.
    private int _begunCount;
    private long _bytes;
    private bool _isClosed;

    /// <summary>Fires when a message was published or has failed.</summary>
    internal ChangeSignal MessageFinished { get; } = new();

    internal int Count
    {
        get
        {
            lock (_lock)
                return _messages.Count;
        }
    }

    /// <summary>The size of the messages' payloads.</summary>
    internal long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>How many messages have no outcome yet.</summary>
    internal int UnfinishedCount => Count - Outcomes;

    /// <summary>Whether so few messages wait that the relay reads new ones immediately.</summary>
    internal bool IsNearlyIdle => UnfinishedCount < Few;

    /// <summary>Whether a commit should check its message's key, and then call <see cref="TryAddExpected"/>.</summary>
    /// <remarks>
    /// Under load, one read for many messages costs less. With a parallelism of 1, applications rely on the order of
    /// messages with different keys too.
    /// </remarks>
    internal bool PrefersCheck => options.Parallelism > 1 && IsNearlyIdle;

    /// <summary>Whether there are outcomes that the store does not know.</summary>
    internal bool HasOutcome => Outcomes > 0;

    private bool HasRoom => !_isClosed && _messages.Count < options.BatchSize && _bytes < MemoryBudget.OfReader;

    private int Outcomes
    {
        get
        {
            lock (_lock)
                return _outcome.Count;
        }
    }

    /// <summary>Adds messages that the store has returned. Ignores those that are here already.</summary>
    /// <returns>How many are new.</returns>
    internal int Add(IReadOnlyList<OutboxMessage> claimed)
    {
        lock (_lock)
        {
            int before = _messages.Count;
            foreach (OutboxMessage message in claimed)
            {
                if (_reservedIds.Remove(message.Id))
                    _lanes.Add(_messages[message.Id]);
                else if (!_messages.ContainsKey(message.Id))
                    AddInOrder(_preclaimed.Receive(message));
            }

            StartPublishers();
            return _messages.Count - before;
        }
    }

    /// <summary>Finds the saturated keys and lanes, and counts the other messages.</summary>
    internal (SaturatedKeys SaturatedKeys, int Others) FindSaturated()
    {
        lock (_lock)
        {
            IEnumerable<Guid> behind = _keys.Values.SelectMany(line => line ?? []).Select(message => message.Id);
            int many = int.Max(2, int.Min(options.BatchSize / 10, options.Parallelism));
            var saturated =
                SaturatedKeys.FindIn(_messages.Values, _messages.Values.ExceptBy(behind, message => message.Id), many);
            return (saturated, _messages.Values.Count(message => !saturated.Contains(message)));
        }
    }

    /// <summary>Reserves a slot for a message that is about to be stored.</summary>
    /// <returns>False when the relay must read the message from the store.</returns>
    internal bool TryReserve(EnqueuedMessage message, DateTimeOffset now)
    {
        // The store determines the order of keyed messages and the due time of delayed ones.
        if (message.Envelope.Key is not null || message.Delay > TimeSpan.Zero)
            return false;
        lock (_lock)
        {
            if (!HasRoom || _messages.ContainsKey(message.Envelope.Id))
                return false;

            Keep(new(message.Envelope) { CreatedAt = now, IsFirst = true });
            return _reservedIds.Add(message.Envelope.Id);
        }
    }

    /// <summary>
    /// Expects a message with a key, so that its first claim need not change it. It must be stored as claimed.
    /// </summary>
    /// <returns>False when the message must be stored as unclaimed.</returns>
    internal bool TryExpect(EnqueuedMessage message)
    {
        lock (_lock)
            return !_isClosed && _preclaimed.TryAdd(message.Envelope.Id);
    }

    /// <summary>Publishes an expected message that is committed, and has no predecessor with its key.</summary>
    /// <returns>False when the relay must read the message from the store.</returns>
    internal bool TryAddExpected(EnqueuedMessage message, DateTimeOffset now)
    {
        lock (_lock)
        {
            if (!HasRoom
                || (_keys.TryGetValue(message.Envelope.Key!, out Queue<OutboxMessage>? behind) && behind is null))
            {
                return false;
            }

            // If it is no longer expected, the relay has read it already.
            if (_preclaimed.Remove(message.Envelope.Id))
                AddInOrder(new(message.Envelope) { CreatedAt = now, IsFirst = true });
            StartPublishers();
            return true;
        }
    }

    /// <summary>Forgets an expected message that was not stored.</summary>
    internal void StopExpecting(Guid messageId)
    {
        lock (_lock)
            _preclaimed.Remove(messageId);
    }

    /// <summary>Publishes a message that has a reservation, or releases its slot.</summary>
    /// <returns>False when the relay must read the message from the store, if it is there.</returns>
    internal bool EndReservation(Guid messageId, bool isStored)
    {
        lock (_lock)
        {
            if (!_reservedIds.Remove(messageId))
                return true;
            if (!isStored || _isClosed)
                Forget(messageId);
            else if (!_batcher.TryHold(_messages[messageId], StartGathered))
                _lanes.Add(_messages[messageId]);
            StartPublishers();
            return isStored && !_isClosed;
        }
    }

    /// <summary>Takes the new outcomes. The messages stay in the queue until those are reported.</summary>
    internal RelayOutcome TakeOutcome()
    {
        lock (_lock)
        {
            RelayOutcome taken = _outcome;
            _outcome = new();
            return taken;
        }
    }

    /// <summary>Removes the messages whose outcomes were reported to the store.</summary>
    internal void Remove(RelayOutcome outcome)
    {
        lock (_lock)
        {
            foreach (OutboxMessage message in outcome.Published)
                Forget(message.Id);
            foreach ((OutboxMessage message, OutboxFailure failure) in outcome.Failed)
            {
                Forget(message.Id);
                if (message.Key is not null && failure.RetryAfter is not null)
                    _keys.Remove(message.Key);
            }

            _begunCount -= outcome.Count;
            StartPublishers();
        }
    }

    /// <summary>Closes the queue if it is empty.</summary>
    internal bool TryClose()
    {
        lock (_lock)
            return _isClosed = _messages.Count == 0;
    }

    /// <summary>Accepts no more reservations, and waits until nothing is being published.</summary>
    internal async Task CloseAsync()
    {
        while (true)
        {
            Task finished = MessageFinished.Next;
            lock (_lock)
            {
                _isClosed = true;
                if (_lanes.RunningCount == 0)
                    return;
            }

            await finished.ConfigureAwait(false);
        }
    }

    private void Keep(OutboxMessage message)
    {
        _messages.Add(message.Id, message);
        _bytes += message.Payload.Length;
    }

    private void Forget(Guid messageId)
    {
        if (_messages.Remove(messageId, out OutboxMessage? message))
            _bytes -= message.Payload.Length;
    }

    private void AddInOrder(OutboxMessage message)
    {
        if (message.Key is null || _keys.TryAdd(message.Key, []))
        {
            Keep(message);
            _lanes.Add(message);
        }
        else if (_keys[message.Key] is { } behind)
        {
            Keep(message);
            behind.Enqueue(message);
        }
    }

    /// <summary>Starts messages on this thread, so that they share the writes to the connection of the bus.</summary>
    private void StartGathered(List<OutboxMessage> messages)
    {
        List<OutboxMessage> first = [];
        lock (_lock)
        {
            if (!_isClosed)
                messages.ForEach(_lanes.Add);
            while (TakeNext() is { } message)
                first.Add(message);
        }

        first.ForEach(StartPublisher);
    }

    private void StartPublishers()
    {
        while (TakeNext() is { } message)
            ThreadPool.UnsafeQueueUserWorkItem(StartPublisher, message, preferLocal: false);
    }

    private void StartPublisher(OutboxMessage first) => ExecutionContext.Run(_flow, _ => _ = PublishAsync(first), null);

    private async Task PublishAsync(OutboxMessage first)
    {
        for (OutboxMessage? next = first; next is { } message; MessageFinished.Fire())
        {
            try
            {
                OutboxFailure? failure = await publisher.PublishAsync(message, cancellationToken).ConfigureAwait(false);
                next = Finish(message, failure);
            }
            catch (OperationCanceledException)
            {
                // The relay stops, so the message stays in the store.
                lock (_lock)
                    _lanes.End(message, hasFailed: false);
                next = null;
            }
        }
    }

    // The queue can hold more than a batch, but a crash must not duplicate more than one batch.
    private OutboxMessage? TakeNext()
    {
        OutboxMessage? next =
            _begunCount < options.BatchSize && !cancellationToken.IsCancellationRequested ? _lanes.Take() : null;
        _begunCount += next is null ? 0 : 1;
        return next;
    }

    /// <summary>Records an outcome, and returns the next message for the same publisher.</summary>
    private OutboxMessage? Finish(OutboxMessage message, OutboxFailure? failure)
    {
        lock (_lock)
        {
            _outcome.Add(message, failure);
            if (message.Key is not null)
                ContinueKey(message.Key, isHeldBack: failure?.RetryAfter is not null);
            _lanes.End(message, hasFailed: failure is not null);
            OutboxMessage? next = TakeNext();
            StartPublishers();
            return next;
        }
    }

    /// <summary>Starts the next message of a key, or drops the queued ones if they must wait in the store.</summary>
    private void ContinueKey(string key, bool isHeldBack)
    {
        Queue<OutboxMessage> behind = _keys[key]!;
        if (isHeldBack)
        {
            foreach (OutboxMessage message in behind)
                Forget(message.Id);
            _keys[key] = null;
        }
        else if (behind.TryDequeue(out OutboxMessage? next))
        {
            _lanes.Add(next);
        }
        else
        {
            _keys.Remove(key);
        }
    }
}
