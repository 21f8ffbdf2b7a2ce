using System.Globalization;
using Catga.Cluster;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Jobs.Entries;
using Catga.Outbox;
using Catga.Raft.Hosting.Format;
using Catga.Store.Inboxes;
using Catga.Store.Outboxes;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store.Recovery;

/// <summary>Lists everything in a backup of the store, so that it can be copied to a database.</summary>
internal sealed class StoreContent(string backup, IStoreSerializer serializer)
{
    // The first line has the records that this class reads. The others are indexes, which a database has itself.
    private static readonly string[] KnownKinds =
    [
        "job", "work", "run", "work-mark", "handler", "task",
        "next-job", "work-state", "work-history", "work-line", "work-key", "run-state", "job-history", "outbox",
    ];

    private readonly StoreState _state = StoreBackupReader.Read(backup);

    internal IStoreReader Entries => new StoreReader(_state, serializer, new() { MaxKeyBytes = int.MaxValue });

    internal IEnumerable<JobRecord> Jobs => Read<JobRecord>("job").Select(entry => entry.Value);

    internal IEnumerable<JobRun> Runs => Read<JobRun>("work").Concat(Read<JobRun>("run")).Select(entry => entry.Value);

    internal IEnumerable<CoordinationRecord> CoordinationRecords =>
        Read<string>("work-mark").Select(entry => IndexedJobRepository.ParseCoordinationRecord(entry.Key, entry.Value));

    internal IEnumerable<string> Handlers => Read<string>("handler").Select(entry => entry.Value);

    /// <summary>The IDs of the keys that an operator has paused. Other keys get new fencing tokens.</summary>
    internal IEnumerable<string> PausedKeys => Read<string>("task")
        .Where(entry => long.Parse(entry.Value, CultureInfo.InvariantCulture) == KeyFence.PausedToken)
        .Select(entry => entry.Key);

    /// <summary>The pending messages, in the order of their delivery.</summary>
    internal IEnumerable<OutboxMessage> Messages => ReadMessages(StoreTable.Messages);

    internal IEnumerable<OutboxMessage> DeadLetters => ReadMessages(StoreTable.Dead);

    /// <summary>The kinds of records that only a later release knows.</summary>
    internal IEnumerable<string> UnknownKinds => Find("")
        .Select(record => StoreKeys.Text(record.Key).Split('/')[1]).Except(KnownKinds, StringComparer.Ordinal);

    internal bool WasClaimed(OutboxMessage message) => OutboxTable.IsClaimed(_state, message.Id);

    /// <summary>Reads the replies that have not expired.</summary>
    internal IEnumerable<BackedUpReply> ReadReplies(DateTimeOffset now) =>
        from table in (StoreTable[])[StoreTable.Replies, StoreTable.ConsumerReplies, StoreTable.CommandReplies]
        from record in _state[table].All
        where !record.Key.IsEmpty // That record has the index of the last removed reply.
        let reply = StoredReply.Read(record.Value)
        where reply.ExpiresAt > now.UtcTicks
        select new BackedUpReply(
            ReadKey(record) with { Digest = reply.Digest }, table == StoreTable.CommandReplies, reply.Reply,
            new DateTime(reply.ExpiresAt, DateTimeKind.Utc));

    private static InboxKey ReadKey(StoredRecord record)
    {
        ByteReader reader = new(record.Key.ToArray());
        return new(MessageId: reader.Id(), MessageName: reader.Text()) { Caller = reader.OptionalText() };
    }

    private IEnumerable<OutboxMessage> ReadMessages(StoreTable table) =>
        _state[table].All.Select(record => OutboxMessageSerializer.Read(record.Value));

    private IEnumerable<(string Key, T Value)> Read<T>(string kind) => Find($"{kind}/").Select(record =>
        (StoreKeys.Text(record.Key).Split('/', 3)[2], serializer.Deserialize<T>(record.Value.Span)));

    private IEnumerable<StoredRecord> Find(string prefix) =>
        _state[StoreTable.Entries].Prefix(StoreKeys.OfPrefix(StoreKeys.ReservedPrefix + prefix));
}

/// <summary>A recorded reply in a backup.</summary>
/// <param name="Key">The message, its caller and its digest.</param>
/// <param name="IsOfCommand">True if the command's transaction has recorded the reply, and false for the inbox.</param>
/// <param name="Reply">The reply in the format of <see cref="ReplyFormat"/>; empty if it was too large.</param>
/// <param name="ExpiresAt">When the reply expires.</param>
internal sealed record BackedUpReply(InboxKey Key, bool IsOfCommand, ReadOnlyMemory<byte> Reply, DateTime ExpiresAt);
