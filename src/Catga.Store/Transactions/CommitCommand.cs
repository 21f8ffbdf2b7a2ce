using Catga.Outbox;
using Catga.Raft.Hosting.Format;
using Catga.Store.Inboxes;
using Catga.Store.Outboxes;
using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>Commits a transaction, if nothing that it has read has changed. Otherwise it changes nothing.</summary>
internal sealed record CommitCommand : StoreCommand
{
    /// <summary>The log index of the state that the transaction has read.</summary>
    internal long ReadAt { get; init; }

    /// <summary>The keys that the transaction has read, with their versions. A missing key has the version 0.</summary>
    internal IReadOnlyList<(byte[] Key, long Version)> Reads { get; init; } = [];

    internal IReadOnlyList<ScannedRange> Ranges { get; init; } = [];

    /// <summary>The entries to write. An entry without a value is deleted.</summary>
    internal IReadOnlyList<(byte[] Key, byte[]? Value)> Writes { get; init; } = [];

    internal IReadOnlyList<EnqueuedMessage> Messages { get; init; } = [];

    /// <summary>The reply that the inbox records.</summary>
    internal RecordedReply? Reply { get; init; }

    /// <summary>The further replies that the inbox records, if nested commands have IDs.</summary>
    internal IReadOnlyList<RecordedReply> OtherReplies { get; init; } = [];

    /// <summary>The reply that is recorded because another node has forwarded the command.</summary>
    internal RecordedReply? CommandReply { get; init; }

    /// <summary>How much memory the store can use after a transaction that makes it larger, in bytes.</summary>
    internal long MaxCost { get; init; } = long.MaxValue;

    /// <summary>How many messages the outbox can contain after a transaction that adds messages.</summary>
    internal long OutboxCapacity { get; init; } = long.MaxValue;

    internal override StoreCommandKind Kind => OtherReplies.Count > 0 ? StoreCommandKind.NestedCommit
        : CommandReply is null ? StoreCommandKind.Commit
        : StoreCommandKind.RecordedCommit;

    internal bool WritesNothing => Writes.Count == 0 && Messages.Count == 0 && ListReplies().Count == 0;

    internal override void Write(ByteWriter writer)
    {
        writer.Number(ReadAt);
        writer.Number(Reads.Count);
        foreach ((byte[] key, long version) in Reads)
        {
            writer.Bytes(key);
            writer.Number(version);
        }

        writer.Number(Ranges.Count);
        foreach (ScannedRange range in Ranges)
            range.Write(writer);
        writer.Number(Writes.Count);
        foreach ((byte[] key, byte[]? value) in Writes)
        {
            writer.Bytes(key);
            writer.OptionalBytes(value);
        }

        writer.Number(Messages.Count);
        foreach (EnqueuedMessage message in Messages)
        {
            OutboxMessageSerializer.WriteEnvelope(writer, message.Envelope);
            writer.Number(message.Delay.Ticks);
        }

        writer.Flag(Reply is not null);
        Reply?.Write(writer);
        writer.Number(MaxCost);
        writer.Number(OutboxCapacity);
        if (Kind == StoreCommandKind.NestedCommit)
        {
            writer.Number(OtherReplies.Count);
            foreach (RecordedReply reply in OtherReplies)
                reply.Write(writer);
            writer.Flag(CommandReply is not null);
        }

        CommandReply?.Write(writer);
    }

    internal static CommitCommand Read(StoreCommandKind kind, ref ByteReader reader) => new()
    {
        ReadAt = reader.Number(),
        Reads = ReadList(ref reader, minBytesPerItem: 2, static (ref item) => (item.Bytes(), item.Number())),
        Ranges = ReadList(ref reader, minBytesPerItem: 3, ScannedRange.Read),
        Writes = ReadList(ref reader, minBytesPerItem: 2, static (ref item) => (item.Bytes(), item.OptionalBytes())),
        Messages = ReadList(
            ref reader,
            minBytesPerItem: 20,
            static (ref item) => new EnqueuedMessage(OutboxMessageSerializer.ReadEnvelope(ref item), item.Duration())),
        Reply = reader.Flag() ? RecordedReply.Read(ref reader) : null,
        MaxCost = reader.Number(),
        OutboxCapacity = reader.Number(),
        OtherReplies =
            kind == StoreCommandKind.NestedCommit ? ReadList(ref reader, minBytesPerItem: 6, RecordedReply.Read) : [],
        CommandReply = kind == StoreCommandKind.RecordedCommit
            || (kind == StoreCommandKind.NestedCommit && reader.Flag())
                ? RecordedReply.Read(ref reader)
                : null,
    };

    internal override object Apply(StoreStateBuilder update)
    {
        List<RecordedReply> replies = ListReplies();
        if (FindError(replies, update) is { } error)
            return error;

        foreach ((byte[] key, byte[]? value) in Writes)
        {
            if (value is not null || update.Remove(StoreTable.Entries, key))
                update.Changes.Add((key, value));
        }

        update.Put(StoreTable.Entries, Writes);
        foreach (EnqueuedMessage message in Messages)
            OutboxTable.Add(update, message);
        foreach (RecordedReply reply in replies)
            ReplyTable.Record(reply, update);
        ReplyTable.RemoveExpired(update);
        return Unit.Value;
    }

    /// <summary>Checks whether an entry that the transaction has read was changed later.</summary>
    /// <returns>A conflict that names the key; null if nothing has changed.</returns>
    internal CatgaError? FindConflict(OrderedMap entries)
    {
        foreach ((byte[] key, long version) in Reads)
        {
            if ((entries.TryGet(key, out StoredRecord record) ? record.Version : 0) != version)
                return StoreErrors.Conflict(StoreKeys.Text(key));
        }

        ScannedRange? changed = Ranges.FirstOrDefault(range => !range.IsUnchangedSince(ReadAt, entries));
        return changed is null ? null : StoreErrors.Conflict(StoreKeys.Text(changed.From) + "…");
    }

    private List<RecordedReply> ListReplies()
    {
        List<RecordedReply> all = Reply is null ? [] : [Reply];
        all.AddRange(OtherReplies);
        if (CommandReply is not null)
            all.Add(CommandReply);
        return all;
    }

    private CatgaError? FindError(List<RecordedReply> replies, StoreStateBuilder update)
    {
        // The next attempt finds the recorded reply.
        if (replies.Exists(reply => ReplyTable.Contains(reply, update)))
            return CatgaError.Conflict("Another transaction handled the same message concurrently.");

        if (FindConflict(update[StoreTable.Entries]) is { } conflict)
            return conflict;
        if (Messages.Count > 0 && FindOutboxError(update) is { } outboxError)
            return outboxError;
        return HasSpace(replies, update) ? null : StoreErrors.StoreFull(update.ToState(), MaxCost);
    }

    private CatgaError? FindOutboxError(StoreStateBuilder update)
    {
        if (OutboxTable.FindDuplicate(Messages, update[StoreTable.MessageIds]) is { } messageId)
            return StoreErrors.DuplicateMessage(messageId);

        int count = update[StoreTable.Messages].Count;
        return count + Messages.Count > OutboxCapacity ? StoreErrors.OutboxFull(count, OutboxCapacity) : null;
    }

    // Expired replies are removed first, so that no transaction is rejected because of them.
    private bool HasSpace(List<RecordedReply> replies, StoreStateBuilder update)
    {
        // Replies of other kinds have their own space.
        long growth = Writes.Sum(write => write.Value is null ? 0 : StoredRecord.CostOf(write.Key, write.Value))
            + Messages.Sum(OutboxTable.CostOf)
            + replies.Sum(reply => reply.Kind == ReplyKind.Client ? reply.Cost : 0);

        // Finding the replaced entries takes time, so it is done only if the store is almost full.
        if (update.Cost + growth <= MaxCost)
            return true;
        growth -= Writes.Sum(
            write => update[StoreTable.Entries].TryGet(write.Key, out StoredRecord replaced) ? replaced.Cost : 0);
        while (growth > 0 && update.Cost + growth > MaxCost)
        {
            if (!ReplyTable.RemoveOneExpired(update))
                return false;
        }

        return true;
    }
}
