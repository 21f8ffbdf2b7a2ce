using Catga.Outbox;
using Catga.Store.Machine;
using Catga.Store.Outboxes;
using Catga.Store.State;

namespace Catga.Store.Adapters;

/// <summary>Lists the messages of the replicated store, as this node knows them.</summary>
/// <remarks>It uses the commands of the relay for its changes, because the log has no others for messages.</remarks>
internal sealed class StoreOutboxList(StoreLogClient log) : IOutboxList
{
    public ValueTask<IReadOnlyList<ListedMessage>> ReadAsync(
        MessageState state, long after, int max, CancellationToken cancellationToken) =>
        new([.. Read(state, after).Take(max)]);

    public ValueTask<ListedMessage?> FindAsync(Guid messageId, CancellationToken cancellationToken) =>
        new(Find(messageId));

    public ValueTask<int> CountRetriedAsync(CancellationToken cancellationToken) =>
        new(Read(MessageState.Retried, after: 0).Count());

    // Only a failure report can change a message's due time, so this counts as an attempt.
    public ValueTask<CatgaResult<Unit>> RetryNowAsync(Guid messageId, CancellationToken cancellationToken) =>
        Find(messageId) is { State: MessageState.Retried, Message.StoredError: var error }
            ? log.ProposeAsync<Unit>(
                new OutboxFail(Token: long.MaxValue, [new(messageId, error ?? "", TimeSpan.Zero)]),
                cancellationToken)
            : new(ListedMessage.NotRetried(messageId));

    public ValueTask<CatgaResult<Unit>> StopAsync(Guid messageId, CancellationToken cancellationToken) =>
        Find(messageId) is { State: not MessageState.Failed }
            ? log.ProposeAsync<Unit>(new OutboxComplete(Token: long.MaxValue, [messageId]), cancellationToken)
            : new(ListedMessage.NotWaiting(messageId));

    private static ListedMessage Describe(StoredRecord record, bool isDead) => isDead
        ? new(OutboxMessageSerializer.Read(record.Value), MessageState.Failed, TableKeys.PositionOf(record))
        : ListedMessage.Pending(OutboxMessageSerializer.Read(record.Value), TableKeys.PositionOf(record));

    private IEnumerable<ListedMessage> Read(MessageState state, long after) =>
        log.State[state == MessageState.Failed ? StoreTable.Dead : StoreTable.Messages]
            .Range(TableKeys.Of(after + 1))
            .Select(record => Describe(record, isDead: state == MessageState.Failed))
            .Where(message => message.State == state);

    private ListedMessage? Find(Guid messageId)
    {
        StoreState state = log.State;
        return FindIn(StoreTable.MessageIds, StoreTable.Messages) ?? FindIn(StoreTable.DeadIds, StoreTable.Dead);

        ListedMessage? FindIn(StoreTable ids, StoreTable messages) =>
            state[ids].TryGet(TableKeys.Of(messageId), out StoredRecord position)
            && state[messages].TryGet(position.Value.Span, out StoredRecord record)
                ? Describe(record, isDead: messages == StoreTable.Dead)
                : null;
    }
}
