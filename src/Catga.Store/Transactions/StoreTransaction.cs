using System.Collections.Immutable;
using Catga.Cluster;
using Catga.Execution;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Store.Inboxes;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>
/// One attempt to run a transaction. It collects what the handler reads and writes. Several threads can use it at the
/// same time.
/// </summary>
internal sealed class StoreTransaction(
    StoreState state, IStoreSerializer serializer, StoreOptions options, LostMemberCheck? lostMembers = null)
    : StoreReader(state, serializer, options), IStoreTransaction, IEnqueueObserver, IChecksBeforeCommit
{
    private static readonly ImmutableDictionary<byte[], RecordedReply> NoReplies =
        ImmutableDictionary.Create<byte[], RecordedReply>(ByteKeyComparer.Instance);

    private readonly Lock _lock = new();
    private readonly Dictionary<byte[], long> _reads = new(ByteKeyComparer.Instance);
    private readonly List<ScannedRange> _ranges = [];
    private readonly SortedDictionary<byte[], byte[]?> _writes = new(ByteKeyComparer.Instance);
    private readonly TransactionMessages _messages = new();

    // The committed entries with the changes of this transaction.
    private OrderedMap _entries = state[StoreTable.Entries];
    private ImmutableDictionary<byte[], RecordedReply> _nestedReplies = NoReplies;
    private RecordedReply? _reply;
    private RecordedReply? _commandReply;
    private bool _mustRecordCommandReply;
    private NestedCommands? _nested;
    private TransactionLocks? _locks;
    private Action? _checks;
    private Action? _onEnded;
    private long _rangesReadAt = state.Counters.Index;
    private int _scannedEntries;
    private long _writtenBytes;
    private bool _isClosed;

    public override TransactionLocks? Locks
    {
        get
        {
            TransactionLocks? outer = Sender?.Locks;
            lock (_lock)
                return _isClosed ? null : _locks ??= new(outer, (_, _) => CatchUpAsync());
        }
    }

    /// <summary>Reads the newest committed state; null in tests that have only one.</summary>
    internal Func<StoreState>? ReadLatest { get; init; }

    /// <summary>Whether new entries may use the reserved last tenth of the store.</summary>
    internal bool UsesReserve { get; set; }

    /// <summary>Whether the attempt ignores the <see cref="ConflictQueue"/>.</summary>
    internal bool SkipsTurns { get; set; }

    /// <summary>Whether the attempt is running in its own turn, or in that of an enclosing transaction.</summary>
    internal bool IsInTurn { get; set; }

    /// <summary>Whether the caller's work belongs to a command that has joined the transaction.</summary>
    internal bool IsInNestedCommand => _nested is { IsCurrent: true };

    internal NestedCommands Nested
    {
        get
        {
            lock (_lock)
            {
                _nested ??= new(_lock);
                if (_isClosed)
                    _nested.Close();
                return _nested;
            }
        }
    }

    public void Put<T>(string key, T value) => Put(key, value, maxTransactionShare: null);

    public void Delete(string key) => Write(StoreKeys.Of(key, Options), value: null);

    public void Enqueued(MessageEnvelope message)
    {
        lock (_lock)
            _messages.RecordEnqueue(message.Id);
    }

    public void CheckBeforeCommit(Action check)
    {
        lock (_lock)
            _checks += check;
    }

    internal void RunChecks()
    {
        _checks?.Invoke();
        if (_locks?.FindLoss() is { } loss)
            throw new StoreException(loss);
    }

    /// <summary>Returns a reader that sees what this transaction sees, but whose reads cause no conflict.</summary>
    internal StoreReader Peek() => AddChangesTo(new(State, Serializer, Options));

    /// <summary>Returns a reader that also sees the changes of this transaction, unless it has ended.</summary>
    internal StoreReader AddChangesTo(StoreReader reader)
    {
        lock (_lock)
        {
            if (_isClosed)
                return reader;

            OrderedMap[] tables = [.. reader.State.Tables];
            OrderedMap latest = reader.State[StoreTable.Entries];
            tables[(int)StoreTable.Entries] =
                ReferenceEquals(latest, State[StoreTable.Entries]) ? _entries : ApplyWritesTo(latest);
            return new(reader.State with { Tables = tables }, Serializer, Options) { Sender = this };
        }
    }

    /// <summary>Adds an entry, optionally limited to a fraction of the maximum transaction size.</summary>
    internal void Put<T>(string key, T value, double? maxTransactionShare)
    {
        byte[] keyBytes = StoreKeys.Of(key, Options);
        byte[] bytes = Serializer.Serialize(value);
        if (Serializer is JsonStoreSerializer json && !StoreKeys.IsHidden(keyBytes, prefix: []))
        {
            lostMembers?.CheckValue(value);

            // Like an SQL update, a write keeps what another release has added. It then depends on the stored value.
            if (_entries.TryGet(keyBytes, out StoredRecord stored)
                && json.KeepUnknownMembers<T>(stored.Value.Span, bytes) is { } merged && TryRead(keyBytes, out _))
            {
                bytes = merged;
            }
        }

        if (bytes.Length > Options.MaxValueBytes)
        {
            throw new StoreException(StoreErrors.TooLarge(
                $"The value of '{key}'", bytes.Length, Options.MaxValueBytes, nameof(StoreOptions.MaxValueBytes)));
        }

        if (Options.MaxTransactionBytes * maxTransactionShare is { } limit && bytes.Length > limit)
        {
            throw new StoreException(StoreErrors.TooLarge(
                "The command", bytes.Length, (long)limit, nameof(StoreOptions.MaxTransactionBytes)));
        }

        Write(keyBytes, bytes);
    }

    /// <summary>Adds an entry that only the size of the transaction limits.</summary>
    internal void PutOfAnySize<T>(string key, T value) =>
        Write(StoreKeys.Of(key, Options), Serializer.Serialize(value));

    /// <summary>Calls an action when the transaction has ended, even if it was not committed.</summary>
    internal void WhenEnded(Action action)
    {
        lock (_lock)
            _onEnded += action;
    }

    /// <summary>Adds messages to the outbox when the transaction commits.</summary>
    internal void Add(IReadOnlyList<EnqueuedMessage> messages)
    {
        // This transaction commits before that of its sender, to which a nested command may have added a message.
        foreach (EnqueuedMessage message in messages)
        {
            if (message is { Delay.Ticks: 0, Envelope.Key: { } key } && Sender?.FindMessage(key) is { } earlier)
                throw OutboxBuffer.Overtakes(message.Envelope.Name, earlier);
        }

        lock (_lock)
        {
            RequireOpen();
            _messages.Add(messages);
            _nested?.OnUndo(() => _messages.Remove(messages));
        }
    }

    /// <summary>Whether the transaction adds a message with this id to the outbox.</summary>
    internal bool Contains(Guid messageId)
    {
        lock (_lock)
            return _messages.Contains(messageId);
    }

    /// <summary>Records an inbox reply at the commit. That of a nested command is undone with its changes.</summary>
    internal void Record(RecordedReply reply)
    {
        lock (_lock)
        {
            RequireOpen();
            if (_nestedReplies.ContainsKey(reply.Key))
                throw new InvalidOperationException("A handler has sent its own command with the same ID.");

            if (IsInNestedCommand)
            {
                _nestedReplies = _nestedReplies.Add(reply.Key, reply);
                Nested.OnUndo(() => _nestedReplies = _nestedReplies.Remove(reply.Key));
            }
            else
            {
                _reply = _reply is null
                    ? reply
                    : throw new InvalidOperationException("A transaction can store only one response.");
            }
        }
    }

    /// <summary>Finds the reply that the commit will record for a nested command.</summary>
    internal RecordedReply? FindNestedReply(byte[] key)
    {
        lock (_lock)
            return _nestedReplies.GetValueOrDefault(key);
    }

    /// <summary>Records the reply to a forwarded command when the transaction commits.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="isRequired">Whether the reply is recorded even if the transaction writes nothing else.</param>
    internal void RecordCommand(RecordedReply reply, bool isRequired)
    {
        lock (_lock)
        {
            RequireOpen();
            _commandReply = reply;
            _mustRecordCommandReply = isRequired;
        }
    }

    /// <summary>Returns an action that rolls back everything written after this call.</summary>
    internal Action CreateSavepoint()
    {
        lock (_lock)
        {
            (OrderedMap entries, KeyValuePair<byte[], byte[]?>[] writes, long bytes, int messages) =
                (_entries, [.. _writes], _writtenBytes, _messages.Count);
            ImmutableDictionary<byte[], RecordedReply> replies = _nestedReplies;
            StoreState read = State;

            return () =>
            {
                lock (_lock)
                {
                    if (_isClosed)
                        return;

                    _entries = entries;
                    _writtenBytes = bytes;
                    _nestedReplies = replies;
                    _messages.KeepFirst(messages);
                    _writes.Clear();
                    Array.ForEach(writes, write => _writes.Add(write.Key, write.Value));
                    if (!ReferenceEquals(read, State))
                        _entries = ApplyWritesTo(State[StoreTable.Entries]);
                }
            };
        }
    }

    /// <summary>Undoes the changes of a handler that has returned an error. Its own reply is still recorded.</summary>
    internal void Undo()
    {
        lock (_lock)
        {
            _nested?.Close();
            (_entries, _nestedReplies) = (State[StoreTable.Entries], NoReplies);
            _writes.Clear();
            _messages.KeepFirst(0);
        }
    }

    /// <summary>Closes the transaction and creates the command that commits it.</summary>
    internal CommitCommand Close(StoreCapacity capacity)
    {
        lock (_lock)
        {
            _isClosed = true;
            _nested?.Close();

            // If the inbox records a reply to the same message with the same retention, one record is enough.
            bool isRecorded = _reply is { Kind: ReplyKind.Client } reply
                && reply.Key.AsSpan().SequenceEqual(_commandReply?.Key);
            RecordedReply[] replies = _reply is null ? [] : [_reply];
            if (!_nestedReplies.IsEmpty)
                replies = [.. replies, .. _nestedReplies.Values];
            bool recordsCommand = !isRecorded
                && (_mustRecordCommandReply || _writes.Count > 0 || _messages.Count > 0 || replies.Length > 0);
            return new CommitCommand
            {
                ReadAt = _rangesReadAt,
                Reads = [.. _reads.Select(read => (read.Key, read.Value))],
                Ranges = [.. _ranges],
                Writes = [.. _writes.Select(write => (write.Key, write.Value))],
                Messages = _messages.Sort(),
                Reply = replies is [var first, ..] ? first : null,
                OtherReplies = replies.Length > 1 ? replies[1..] : [],
                CommandReply = recordsCommand ? _commandReply : null,
                MaxCost = capacity.GetLimit(
                    addsEntries: !UsesReserve && _entries.Count > State[StoreTable.Entries].Count),
                OutboxCapacity = Options.OutboxCapacity,
            };
        }
    }

    /// <summary>Ends the transaction, whether it was committed or not.</summary>
    internal Task EndAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
            _nested?.Close();
        }

        IsInTurn = false;
        Sender = null;
        _onEnded?.Invoke();
        return _locks?.EndAsync() ?? Task.CompletedTask;
    }

    private protected override bool TryRead(byte[] key, out StoredRecord record)
    {
        lock (_lock)
        {
            RequireOpen();
            bool isFound = _entries.TryGet(key, out record);
            if (!_writes.ContainsKey(key))
                _reads.TryAdd(key, isFound ? record.Version : 0);
            return isFound;
        }
    }

    private protected override IEnumerable<StoredRecord> ReadRange(byte[] from, byte[]? before, int max)
    {
        lock (_lock)
        {
            RequireOpen();
            StoredRecord[] found = [.. _entries.Range(from, before).Take(max)];

            // After the last entry that was found, other transactions can write without a conflict.
            byte[]? end = found.Length == max ? ByteKeyComparer.After(found[^1].Key) : before;
            int count = State[StoreTable.Entries].Range(from, end).Count();
            _scannedEntries += count;
            if (_scannedEntries > Options.MaxScannedEntries)
            {
                throw new StoreException(StoreErrors.TooLarge(
                    "The scan of the transaction", _scannedEntries, Options.MaxScannedEntries,
                    nameof(StoreOptions.MaxScannedEntries)));
            }

            _ranges.Add(new ScannedRange(from, end, count));
            return found;
        }
    }

    private void Write(byte[] key, byte[]? value)
    {
        lock (_lock)
        {
            RequireOpen();
            _nested?.OnUndo(CreateUndo(key, value));
            Set(key, value);
            if (_writtenBytes > Options.MaxTransactionBytes)
            {
                throw new StoreException(StoreErrors.TooLarge(
                    "The transaction", _writtenBytes, Options.MaxTransactionBytes,
                    nameof(StoreOptions.MaxTransactionBytes)));
            }
        }
    }

    // The former holder of a lock has committed since this transaction began. Earlier reads still cause conflicts.
    private Task CatchUpAsync()
    {
        lock (_lock)
        {
            if (_isClosed || ReadLatest is null)
                return Task.CompletedTask;

            // The transaction whose turn it is may be waiting for this lock.
            SkipsTurns = true;
            State = ReadLatest();
            _entries = ApplyWritesTo(State[StoreTable.Entries]);
            if (_ranges.Count == 0)
                _rangesReadAt = State.Counters.Index;
            return Task.CompletedTask;
        }
    }

    private OrderedMap ApplyWritesTo(OrderedMap committed) =>
        _writes.Aggregate(committed, static (entries, write) => Apply(entries, write.Key, write.Value));

    private static OrderedMap Apply(OrderedMap entries, byte[] key, byte[]? value) =>
        value is null ? entries.Remove(key) : entries.Put(new StoredRecord(key, value, version: 0));

    private void Set(byte[] key, byte[]? value)
    {
        if (_writes.TryGetValue(key, out byte[]? before))
            _writtenBytes -= key.Length + (before?.Length ?? 0);
        _writes[key] = value;
        _entries = Apply(_entries, key, value);
        _writtenBytes += key.Length + (value?.Length ?? 0);
    }

    private Action CreateUndo(byte[] key, byte[]? value)
    {
        bool wasWritten = _writes.TryGetValue(key, out byte[]? before);
        return () =>
        {
            // The sender may have replaced the value in the meantime.
            if (!_writes.TryGetValue(key, out byte[]? current) || current != value)
                return;

            Set(key, before);
            if (wasWritten)
                return;

            _writes.Remove(key);
            _writtenBytes -= key.Length;
            if (State[StoreTable.Entries].TryGet(key, out StoredRecord committed))
                _entries = _entries.Put(committed);
        };
    }

    private string? FindMessage(string key)
    {
        lock (_lock)
            return _isClosed ? null : _messages.FindName(key) ?? Sender?.FindMessage(key);
    }

    private void RequireOpen()
    {
        if (_isClosed)
        {
            throw new InvalidOperationException(
                "The transaction has ended. A handler can read and write only until it returns.");
        }
    }
}
