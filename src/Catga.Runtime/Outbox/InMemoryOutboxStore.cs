using Catga.Messaging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Outbox;

/// <summary>An outbox in one process's memory, for tests, development, and messages that may be lost.</summary>
/// <remarks>
/// This store loses its messages when the process ends, and other processes cannot see them. Storing messages is not
/// part of any transaction: if the process crashes after a handler has committed its own data, its messages are lost.
/// While the process runs, the store meets all guarantees of <see cref="IOutboxStore"/>.
/// </remarks>
internal sealed class InMemoryOutboxStore(
    IOptions<InMemoryOutboxOptions> options,
    TimeProvider clock,
    ILogger<InMemoryOutboxStore>? logger = null,
    CustomRelayMonitor? customRelay = null)
    : IOutboxStore, IOutboxOperations, IRelayedOutbox, IFairOutbox, IListedOutbox
{
    // Timers support at most 49 days. Waking up once a day for a message that is due much later costs nothing.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private readonly PendingMessages _pending = new();
    private readonly HashSet<Guid> _claimedIds = [];
    private readonly List<ListedMessage> _dead = [];
    private readonly ChangeSignal _change = new();
    private readonly InMemoryOutboxOptions _options = options.Value;
    private FencingToken _newestToken = new(long.MinValue);
    private long _lastDeadLetter;

    ChangeSignal IRelayedOutbox.Changed => _change;

    IOutboxList IListedOutbox.List => new InMemoryOutboxList(_lock, _pending, _dead, Remove, _change, clock);

    // The cancellation token is ignored on purpose: the handler has done its work, and storing takes no time.
    public ValueTask<CatgaResult<Unit>> AppendAsync(
        IReadOnlyList<EnqueuedMessage> messages, CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            ThrowIfIdsExist(messages);
            if (_pending.Count + messages.Count > _options.Capacity)
                return ValueTask.FromResult<CatgaResult<Unit>>(FullError());

            DateTimeOffset now = clock.GetUtcNow();
            foreach ((MessageEnvelope envelope, TimeSpan delay) in messages)
            {
                _pending.Add(new OutboxMessage(envelope)
                {
                    CreatedAt = now,
                    DueAt = delay > TimeSpan.Zero ? now + delay : null,
                });
            }

            _change.Fire();
            return ValueTask.FromResult(CatgaResult.Success());
        }
    }

    public ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimAsync(
        FencingToken token, int max, CancellationToken cancellationToken = default) =>
        ClaimOthersAsync(token, saturated: null, max, cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimOthersAsync(
        FencingToken token, SaturatedKeys? saturated, int max, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (CheckToken(token) is { } error)
                return ValueTask.FromResult<CatgaResult<IReadOnlyList<OutboxMessage>>>(error);

            if (token > _newestToken)
            {
                _newestToken = token;
                _change.Fire();
            }

            IEnumerable<OutboxMessage> due = _pending.DueAt(clock.GetUtcNow());
            OutboxMessage[] messages = [.. (saturated?.LeaveOut(due) ?? due).Take(max).Select(Claim)];
            return ValueTask.FromResult(CatgaResult.Success<IReadOnlyList<OutboxMessage>>(messages));
        }
    }

    public ValueTask<CatgaResult<Unit>> CompleteAsync(
        FencingToken token, IReadOnlyList<Guid> messageIds, CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            if (CheckToken(token) is { } error)
                return ValueTask.FromResult<CatgaResult<Unit>>(error);

            foreach (Guid messageId in messageIds)
                Remove(messageId);
            _change.Fire();
            return ValueTask.FromResult(CatgaResult.Success());
        }
    }

    public ValueTask<CatgaResult<Unit>> FailAsync(
        FencingToken token, IReadOnlyList<OutboxFailure> failures, CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            if (CheckToken(token) is { } error)
                return ValueTask.FromResult<CatgaResult<Unit>>(error);

            foreach (OutboxFailure failure in failures)
                RecordFailure(failure);
            _change.Fire();
            return ValueTask.FromResult(CatgaResult.Success());
        }
    }

    public async ValueTask<CatgaResult<Unit>> WaitForPendingAsync(
        FencingToken token, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task change = _change.Next;
            TimeSpan sleep;
            lock (_lock)
            {
                if (CheckToken(token) is { } error)
                    return error;

                DateTimeOffset now = clock.GetUtcNow();
                if (_pending.DueAt(now).Any())
                    return CatgaResult.Success();
                sleep = SleepUntil(_pending.NextDueAfter(now), now);
            }

            // The next iteration checks why the sleep ended: a change, the time, or a cancellation.
            await change.WaitAsync(sleep, clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public ValueTask<IReadOnlyList<OutboxMessage>> GetPendingAsync(
        int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        if (customRelay is { LeavesAllToBuiltIn: true })
            return new([]);
        customRelay?.RecordFetch();
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            OutboxMessage[] due = [.. _pending.DueAt(clock.GetUtcNow()).Take(max)];
            return new(customRelay?.Track(due) ?? due);
        }
    }

    public ValueTask MarkProcessedAsync(Guid messageId, CancellationToken cancellationToken = default)
    {
        if (customRelay?.SkipsMarking(messageId) == true)
            return ValueTask.CompletedTask;
        lock (_lock)
        {
            Remove(messageId);
            _change.Fire();
        }

        customRelay?.RecordProcessed();
        return ValueTask.CompletedTask;
    }

    public ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(int max, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        lock (_lock)
            return new([.. _dead.Take(max).Select(dead => dead.Message)]);
    }

    public ValueTask<CatgaResult<Unit>> ReplayAsync(Guid messageId, CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            int place = _dead.FindIndex(dead => dead.Message.Id == messageId);
            if (place < 0)
                return ValueTask.FromResult<CatgaResult<Unit>>(CatgaError.NotFound($"dead letter {messageId}"));
            if (_pending.Count >= _options.Capacity)
                return ValueTask.FromResult<CatgaResult<Unit>>(FullError());

            OutboxMessage message = _dead[place].Message;
            _dead.RemoveAt(place);
            _pending.Add(message with
            {
                Headers = message.HeadersWith(MessageHeaders.Replayed, "true"),
                Attempts = 0,
                DueAt = null,
            });
            _change.Fire();
            return ValueTask.FromResult(CatgaResult.Success());
        }
    }

    public ValueTask<CatgaResult<Unit>> DiscardAsync(Guid messageId, CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            return ValueTask.FromResult(_dead.RemoveAll(dead => dead.Message.Id == messageId) == 0
                ? CatgaError.NotFound($"dead letter {messageId}")
                : CatgaResult.Success());
        }
    }

    public ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            return ValueTask.FromResult(new OutboxStatus
            {
                Pending = _pending.Count,
                Dead = _dead.Count,
                OldestAge = clock.GetUtcNow() - _pending.Oldest,
            });
        }
    }

    // No direct handoff is needed, because reading the messages from memory in order is cheap.
    void IRelayedOutbox.Connect(RelayQueue? queue)
    {
    }

    private CatgaError? CheckToken(FencingToken token) =>
        token < _newestToken
            ? new CatgaError(
                CatgaErrorCodes.Fenced,
                $"The fencing token {token} is no longer valid: another relay uses the token {_newestToken}.")
            : null;

    private CatgaError FullError() => CatgaError.Unavailable(
        $"The outbox holds {_pending.Count} messages, and InMemoryOutboxOptions.Capacity allows {_options.Capacity}.");

    private void ThrowIfIdsExist(IReadOnlyList<EnqueuedMessage> messages)
    {
        HashSet<Guid> seen = [];
        foreach (EnqueuedMessage message in messages)
        {
            Guid id = message.Envelope.Id;
            if (!seen.Add(id) || _pending.Contains(id))
                throw new ArgumentException(
                    $"The message {id} ({message.Envelope.Name}) is already in the outbox.", nameof(messages));
        }
    }

    private OutboxMessage Claim(OutboxMessage message)
    {
        bool isFirstClaim = _claimedIds.Add(message.Id);
        return isFirstClaim
            ? message
            : message with { Headers = message.HeadersWith(MessageHeaders.Redelivered, "true") };
    }

    private void Remove(Guid messageId)
    {
        _pending.Remove(messageId);
        _claimedIds.Remove(messageId);
    }

    private void RecordFailure(OutboxFailure failure)
    {
        if (!_pending.TryGet(failure.MessageId, out OutboxMessage? message))
            return;

        message = message with { Attempts = message.Attempts + 1, LastError = failure.Error };
        if (failure.RetryAfter is { } delay)
            _pending.Hold(message with { DueAt = clock.GetUtcNow() + delay });
        else
            MoveToDeadLetters(message);
    }

    private void MoveToDeadLetters(OutboxMessage message)
    {
        Remove(message.Id);
        if (_dead.Count == _options.DeadLetterCapacity)
        {
            if (logger is not null)
                OutboxLog.DeadLetterDropped(logger, _dead[0].Message.Name, _dead[0].Message.Id);
            _dead.RemoveAt(0);
        }

        _dead.Add(new(message, MessageState.Failed, ++_lastDeadLetter));
    }

    private static TimeSpan SleepUntil(DateTimeOffset? due, DateTimeOffset now) => due switch
    {
        null => Timeout.InfiniteTimeSpan,
        { } time when time - now < MaxSleep => time - now,
        _ => MaxSleep,
    };
}
