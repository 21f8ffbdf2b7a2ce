namespace Catga.Outbox;

/// <summary>Lists the messages of <see cref="InMemoryOutboxStore"/>, while it holds the lock of the store.</summary>
internal sealed class InMemoryOutboxList(
    Lock storeLock,
    PendingMessages pending,
    IReadOnlyList<ListedMessage> dead,
    Action<Guid> remove,
    ChangeSignal change,
    TimeProvider clock)
    : IOutboxList
{
    public ValueTask<IReadOnlyList<ListedMessage>> ReadAsync(
        MessageState state, long after, int max, CancellationToken cancellationToken)
    {
        ListedMessage[] found;
        lock (storeLock)
            found = [.. state == MessageState.Failed ? dead : pending.ListAfter(after, state)];

        // The handlers of the application need not wait while the messages are sorted.
        return new([.. found.Where(each => each.Position > after).OrderBy(each => each.Position).Take(max)]);
    }

    public ValueTask<ListedMessage?> FindAsync(Guid messageId, CancellationToken cancellationToken)
    {
        lock (storeLock)
            return new(pending.Find(messageId) ?? dead.FirstOrDefault(letter => letter.Message.Id == messageId));
    }

    public ValueTask<int> CountRetriedAsync(CancellationToken cancellationToken)
    {
        lock (storeLock)
            return new(pending.ListAfter(0, MessageState.Retried).Count());
    }

    public ValueTask<CatgaResult<Unit>> RetryNowAsync(Guid messageId, CancellationToken cancellationToken)
    {
        lock (storeLock)
        {
            if (pending.Find(messageId) is not { State: MessageState.Retried } retried)
                return new(ListedMessage.NotRetried(messageId));
            pending.Hold(retried.Message with { DueAt = clock.GetUtcNow() });
            change.Fire();
            return new(Unit.Value);
        }
    }

    public ValueTask<CatgaResult<Unit>> StopAsync(Guid messageId, CancellationToken cancellationToken)
    {
        lock (storeLock)
        {
            if (!pending.Contains(messageId))
                return new(ListedMessage.NotWaiting(messageId));
            remove(messageId);
            change.Fire();
            return new(Unit.Value);
        }
    }
}
