using Catga.Raft.Hosting.Format;
using Catga.Store.State;

namespace Catga.Store.Inboxes;

/// <summary>Finds, adds and removes the recorded replies of one kind.</summary>
/// <param name="replies">The table with the replies.</param>
/// <param name="order">The index of that table, in the order in which the replies were recorded.</param>
/// <param name="tracksRemovals">
/// Whether the table remembers the log index of the last removed reply. A caller that finds no reply can then tell
/// whether one may have existed. An expired reply stays usable for as long as it is in such a table.
/// </param>
internal sealed class ReplyTable(StoreTable replies, StoreTable order, bool tracksRemovals = false)
{
    // This is more than one, so that expired replies are removed faster than new ones arrive.
    private const int MaxRemovalsPerEntry = 64;

    private static readonly ReplyTable Clients = new(StoreTable.Replies, StoreTable.ReplyOrder);
    private static readonly ReplyTable Consumers = new(StoreTable.ConsumerReplies, StoreTable.ConsumerOrder);

    /// <summary>The replies to forwarded commands.</summary>
    internal static ReplyTable Commands { get; } =
        new(StoreTable.CommandReplies, StoreTable.CommandOrder, tracksRemovals: true);

    // The record with this key contains the log index of the last reply that was removed. Replies have longer keys.
    private static ReadOnlySpan<byte> RemovalKey => [];

    /// <summary>
    /// Finds the reply to a message of a client or of a consumer of the outbox. <paramref name="key"/> identifies the
    /// message and its caller. <paramref name="time"/> is the leader's time, in ticks.
    /// </summary>
    internal static StoredReply? FindHandled(byte[] key, StoreState state, long time) =>
        Clients.Find(key, state, time) ?? Consumers.Find(key, state, time);

    /// <summary>How much memory the replies to clients use, in bytes. Only their window limits them.</summary>
    internal static long CostOfClients(StoreState state) =>
        state[StoreTable.Replies].Cost + state[StoreTable.ReplyOrder].Cost;

    /// <summary>Whether the state contains a reply to the same message.</summary>
    internal static bool Contains(RecordedReply reply, StoreStateBuilder update) => reply.Kind == ReplyKind.Command
        ? Commands.Contains(reply.Key, update)
        : Clients.Contains(reply.Key, update) || Consumers.Contains(reply.Key, update);

    internal static void Record(RecordedReply reply, StoreStateBuilder update)
    {
        ReplyTable table = reply.Kind switch
        {
            ReplyKind.Client => Clients,
            ReplyKind.Consumer => Consumers,
            _ => Commands,
        };
        table.Add(reply, update);
    }

    /// <summary>Removes a limited number of expired replies, so that applying an entry stays fast.</summary>
    internal static void RemoveExpired(StoreStateBuilder update)
    {
        for (int i = 0; i < MaxRemovalsPerEntry && RemoveOneExpired(update); i++)
        {
        }
    }

    /// <summary>Removes one expired reply; false if there is none.</summary>
    internal static bool RemoveOneExpired(StoreStateBuilder update) =>
        Clients.RemoveOldest(update, onlyIfExpired: true)
        || Consumers.RemoveOldest(update, onlyIfExpired: true)
        || Commands.RemoveOldest(update, onlyIfExpired: true);

    /// <summary>The log index at which the last removed reply was recorded; 0 if none was removed.</summary>
    internal long FindLastRemoval(StoreState state) =>
        state[replies].TryGet(RemovalKey, out StoredRecord removal)
            ? new ByteReader(removal.Value).OrderedNumber()
            : 0;

    /// <summary>Finds a reply that can still be used.</summary>
    internal StoredReply? Find(byte[] key, StoreState state, long time) => Find(key, state[replies], time);

    private bool Contains(byte[] key, StoreStateBuilder update) =>
        Find(key, update[replies], update.Counters.Time) is not null;

    private StoredReply? Find(byte[] key, OrderedMap table, long time) =>
        table.TryGet(key, out StoredRecord record)
        && StoredReply.Read(record.Value) is var reply
        && (tracksRemovals || reply.ExpiresAt > time)
            ? reply
            : null;

    private void Add(RecordedReply reply, StoreStateBuilder update)
    {
        // The table can still contain an expired reply to the same message, so remove its index entry.
        if (update[replies].TryGet(reply.Key, out StoredRecord expired))
            update.Remove(order, expired);

        long expiresAt = update.Counters.After(reply.Window).Ticks;
        StoredRecord record =
            new(reply.Key, new StoredReply(expiresAt, reply.Digest, reply.Reply).Write(), update.Counters.Index);
        update.Put(replies, record);
        update.Put(order, record);
        for (int i = 0; i < MaxRemovalsPerEntry && update[order].Count > 1; i++)
        {
            if (update[replies].Cost + update[order].Cost <= reply.MaxBytes)
                return;
            RemoveOldest(update, onlyIfExpired: false);
        }
    }

    private bool RemoveOldest(StoreStateBuilder update, bool onlyIfExpired)
    {
        if (update[order].First() is not { } oldest)
            return false;
        if (onlyIfExpired && StoredReply.Read(oldest.Value).ExpiresAt > update.Counters.Time)
            return false;

        update.Remove(order, oldest);
        update.Remove(replies, oldest);
        if (tracksRemovals)
            update.Put(replies, RemovalKey, TableKeys.Of(oldest.Version));
        return true;
    }
}

/// <summary>A recorded reply in the state.</summary>
/// <param name="ExpiresAt">When the reply expires, in ticks of the leader's time.</param>
/// <param name="Digest">A digest of the content of the message; empty if contents are not compared.</param>
/// <param name="Reply">The reply in the format of <see cref="ReplyFormat"/>.</param>
internal sealed record StoredReply(long ExpiresAt, ReadOnlyMemory<byte> Digest, ReadOnlyMemory<byte> Reply)
{
    internal byte[] Write()
    {
        ByteWriter writer = new();
        writer.OrderedNumber(ExpiresAt);
        writer.Bytes(Digest.Span);
        writer.Bytes(Reply.Span);
        return writer.ToArray();
    }

    internal static StoredReply Read(ReadOnlyMemory<byte> record)
    {
        ByteReader reader = new(record);
        return new StoredReply(reader.OrderedNumber(), reader.Memory(), reader.Memory());
    }
}
