using System.Runtime.InteropServices;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Store.Outboxes;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>Finds the messages behind a backlog of saturated keys, and records which a relay has taken.</summary>
/// <remarks>
/// The log has no command that claims such messages. So the leader reads them, and writes their ids into an ordinary
/// entry, from which the next relay learns that they may have been published.
/// </remarks>
internal static class OutboxBacklogBypass
{
    private static readonly byte[] Key = StoreKeys.OfPrefix(StoreKeys.ReservedPrefix + "outbox/overtaking");

    internal static OutboxMessage[] Find(StoreState state, SaturatedKeys saturated, int max) =>
    [
        .. saturated.LeaveOut(OutboxQueue.ListReady(state)).Take(max).Select(message =>
            OutboxTable.IsClaimed(state, message.Id) ? AsRedelivered(message) : message),
    ];

    /// <summary>Returns the command that records the ids of messages; null if all are recorded.</summary>
    internal static CommitCommand? Record(StoreState state, OutboxMessage[] messages)
    {
        HashSet<Guid> recorded = Read(state);
        if (messages.All(message => recorded.Contains(message.Id)))
            return null;

        Guid[] ids =
        [
            .. recorded.Where(id => state[StoreTable.MessageIds].Contains(TableKeys.Of(id)))
                .Union(messages.Select(message => message.Id)),
        ];
        return new() { Writes = [(Key, MemoryMarshal.AsBytes(ids.AsSpan()).ToArray())] };
    }

    /// <summary>Adds the <c>Redelivered</c> header to the messages whose ids are recorded.</summary>
    internal static IReadOnlyList<OutboxMessage> MarkRedelivered(
        StoreState state, IReadOnlyList<OutboxMessage> messages) =>
        Read(state) is { Count: > 0 } recorded
            ? [.. messages.Select(message => recorded.Contains(message.Id) ? AsRedelivered(message) : message)]
            : messages;

    private static HashSet<Guid> Read(StoreState state) => state[StoreTable.Entries].TryGet(Key, out StoredRecord entry)
        ? [.. MemoryMarshal.Cast<byte, Guid>(entry.Value.Span)]
        : [];

    private static OutboxMessage AsRedelivered(OutboxMessage message) =>
        message with { Headers = message.HeadersWith(MessageHeaders.Redelivered, "true") };
}
