using Catga.Outbox;
using Catga.Store.State;

namespace Catga.Store.Outboxes;

/// <summary>Decides which messages of the outbox can be claimed.</summary>
/// <remarks>
/// <para>
/// A message is in exactly one of the tables <see cref="StoreTable.Ready"/>, <see cref="StoreTable.Delayed"/> and
/// <see cref="StoreTable.Blocked"/>, so a claim does not read the messages that have to wait.
/// </para>
/// <para>
/// A failed message blocks the later messages with the same key until its next attempt, because they must stay in
/// order. A message that is only delayed blocks nothing. Blocked messages become ready in batches, so that no entry of
/// the log takes long.
/// </para>
/// </remarks>
internal static class OutboxQueue
{
    private const int BatchAfterFailure = 1_000;
    private const int BatchAfterMessage = 16;
    private const int MaxMessagesPerClaim = 10_000;

    internal static void Add(StoreStateBuilder update, long position, OutboxMessage message)
    {
        if (message.DueAt is { } dueAt)
            update.Put(StoreTable.Delayed, TableKeys.Of(dueAt.UtcTicks, position), []);
        else if (message.Key is { } key
            && IsBlocked(update[StoreTable.Failed], update[StoreTable.Blocked], key, position))
            update.Put(StoreTable.Blocked, TableKeys.Of(key, position), []);
        else
            update.Put(StoreTable.Ready, TableKeys.Of(position), []);
    }

    /// <summary>Adds a failed message, which waits for its next attempt.</summary>
    internal static void AddFailed(StoreStateBuilder update, long position, OutboxMessage message)
    {
        update.Put(StoreTable.Delayed, TableKeys.Of(message.DueAt!.Value.UtcTicks, position), []);
        if (message.Key is { } key)
            update.Put(StoreTable.Failed, TableKeys.Of(key, position), []);
    }

    /// <summary>Removes a message. The messages that it has blocked become ready.</summary>
    internal static void Remove(StoreStateBuilder update, long position, OutboxMessage message)
    {
        update.Remove(StoreTable.Ready, TableKeys.Of(position));
        if (message.DueAt is { } dueAt)
            update.Remove(StoreTable.Delayed, TableKeys.Of(dueAt.UtcTicks, position));
        if (message.Key is not { } key)
            return;

        update.Remove(StoreTable.Blocked, TableKeys.Of(key, position));
        bool hasFailed = update.Remove(StoreTable.Failed, TableKeys.Of(key, position));
        Unblock(update, key, hasFailed ? BatchAfterFailure : BatchAfterMessage);
    }

    /// <summary>Finds the next messages that can be published, in the order in which they were stored.</summary>
    internal static List<(long Position, OutboxMessage Message)> Take(StoreStateBuilder update, int max)
    {
        MakeDueMessagesReady(update);
        List<(long Position, OutboxMessage Message)> taken = [];
        foreach (StoredRecord ready in update[StoreTable.Ready].Range([]).Take(MaxMessagesPerClaim))
        {
            if (taken.Count == max)
                break;

            long position = TableKeys.PositionOf(ready);
            OutboxMessage message = OutboxTable.Get(update[StoreTable.Messages], position);
            if (message.Key is { } key
                && IsBlocked(update[StoreTable.Failed], update[StoreTable.Blocked], key, position))
            {
                update.Remove(StoreTable.Ready, ready.Key);
                update.Put(StoreTable.Blocked, TableKeys.Of(key, position), []);
            }
            else
            {
                taken.Add((position, message));
            }
        }

        return taken;
    }

    /// <summary>Lists the ready messages that wait for no other one, in the order in which they were stored.</summary>
    internal static IEnumerable<OutboxMessage> ListReady(StoreState state) =>
        from ready in state[StoreTable.Ready].Range([])
        let position = TableKeys.PositionOf(ready)
        let message = OutboxTable.Get(state[StoreTable.Messages], position)
        where message.Key is null
            || !IsBlocked(state[StoreTable.Failed], state[StoreTable.Blocked], message.Key, position)
        select message;

    /// <summary>Whether a claim is useful: there is a message to publish, or many ready messages are blocked.</summary>
    internal static bool HasWork(StoreState state, long time)
    {
        if (FindNextDue(state) <= time)
            return true;

        int blocked = 0;
        foreach (StoredRecord ready in state[StoreTable.Ready].Range([]))
        {
            long position = TableKeys.PositionOf(ready);
            if (OutboxTable.Get(state[StoreTable.Messages], position).Key is not { } key
                || !IsBlocked(state[StoreTable.Failed], state[StoreTable.Blocked], key, position)
                || ++blocked == BatchAfterFailure)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Finds the position of the next message if no relay has claimed it; null if there is none.</summary>
    internal static long? FindUnclaimed(StoreState state, long time)
    {
        if (state[StoreTable.Ready].First() is { } ready)
            return state[StoreTable.Claimed].Contains(ready.Key) ? null : TableKeys.PositionOf(ready);
        return state[StoreTable.Delayed].First() is { } delayed && TableKeys.TimeOf(delayed) <= time
            ? TableKeys.PositionOf(delayed)
            : null;
    }

    /// <summary>When the next delayed message is due, in ticks; null if no message is delayed.</summary>
    internal static long? FindNextDue(StoreState state) =>
        state[StoreTable.Delayed].First() is { } next ? TableKeys.TimeOf(next) : null;

    private static void MakeDueMessagesReady(StoreStateBuilder update)
    {
        for (int i = 0; i < MaxMessagesPerClaim; i++)
        {
            if (update[StoreTable.Delayed].First() is not { } next || TableKeys.TimeOf(next) > update.Counters.Time)
                return;

            long position = TableKeys.PositionOf(next);
            update.Remove(StoreTable.Delayed, next.Key);
            update.Put(StoreTable.Ready, TableKeys.Of(position), []);
            if (OutboxTable.Get(update[StoreTable.Messages], position).Key is { } key
                && update.Remove(StoreTable.Failed, TableKeys.Of(key, position)))
            {
                Unblock(update, key, BatchAfterFailure);
            }
        }
    }

    // This runs for every message that leaves the queue, and makes at least one message ready. A key with blocked
    // messages therefore always has a ready one, until all of them are published.
    private static void Unblock(StoreStateBuilder update, string key, int max)
    {
        byte[] prefix = TableKeys.Of(key);
        if (update[StoreTable.Failed].Prefix(prefix).Any())
            return;

        foreach (StoredRecord blocked in update[StoreTable.Blocked].Prefix(prefix).Take(max))
        {
            update.Remove(StoreTable.Blocked, blocked.Key);
            update.Put(StoreTable.Ready, TableKeys.Of(TableKeys.PositionOf(blocked)), []);
        }
    }

    private static bool IsBlocked(OrderedMap failed, OrderedMap blocked, string key, long position) =>
        HasEarlier(failed, key, position) || HasEarlier(blocked, key, position);

    private static bool HasEarlier(OrderedMap table, string key, long position) =>
        table.Count > 0
        && table.Prefix(TableKeys.Of(key)).Take(1).Any(first => TableKeys.PositionOf(first) < position);
}
