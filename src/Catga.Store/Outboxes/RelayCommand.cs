using Catga.Messaging;
using Catga.Outbox;
using Catga.Raft.Hosting.Format;
using Catga.Store.State;

namespace Catga.Store.Outboxes;

/// <summary>A relay's command. Rejected if another relay has claimed messages with a newer fencing token.</summary>
internal abstract record RelayCommand(long Token) : StoreCommand
{
    internal sealed override object Apply(StoreStateBuilder update) => Token < update.Counters.RelayToken
        ? StoreErrors.Fenced(Token, update.Counters.RelayToken)
        : ApplyAllowed(update);

    protected abstract object ApplyAllowed(StoreStateBuilder update);
}

/// <summary>Claims the next messages to publish. The result is a list of <see cref="OutboxMessage"/>.</summary>
internal sealed record OutboxClaim(long Token, int Max) : RelayCommand(Token)
{
    internal override StoreCommandKind Kind => StoreCommandKind.OutboxClaim;

    internal override void Write(ByteWriter writer)
    {
        writer.Number(Token);
        writer.Number(Max);
    }

    internal static OutboxClaim Read(ref ByteReader reader) =>
        new(reader.Number(), (int)Math.Clamp(reader.Number(), 1, int.MaxValue));

    protected override object ApplyAllowed(StoreStateBuilder update)
    {
        update.Counters = update.Counters with { RelayToken = Token };
        List<OutboxMessage> messages = [];
        foreach ((long position, OutboxMessage message) in OutboxQueue.Take(update, Max))
        {
            byte[] key = TableKeys.Of(position);
            messages.Add(update[StoreTable.Claimed].Contains(key)
                ? message with { Headers = message.HeadersWith(MessageHeaders.Redelivered, "true") }
                : message);
            update.Put(StoreTable.Claimed, key, []);
        }

        return messages;
    }
}

/// <summary>Removes messages that were published.</summary>
internal sealed record OutboxComplete(long Token, IReadOnlyList<Guid> MessageIds) : RelayCommand(Token)
{
    internal override StoreCommandKind Kind => StoreCommandKind.OutboxComplete;

    internal override void Write(ByteWriter writer)
    {
        writer.Number(Token);
        writer.Number(MessageIds.Count);
        foreach (Guid id in MessageIds)
            writer.Id(id);
    }

    internal static OutboxComplete Read(ref ByteReader reader) =>
        new(reader.Number(), ReadList(ref reader, minBytesPerItem: 16, static (ref item) => item.Id()));

    protected override object ApplyAllowed(StoreStateBuilder update)
    {
        foreach (Guid id in MessageIds)
        {
            if (OutboxTable.Remove(update, id))
                update.Counters = update.Counters with { Published = update.Counters.Published + 1 };
        }

        return Unit.Value;
    }
}

/// <summary>Records that messages could not be published.</summary>
/// <remarks>Only entries of Preview 9 and earlier limit the dead letters. All nodes must apply them alike.</remarks>
internal sealed record OutboxFail(
    long Token, IReadOnlyList<OutboxFailure> Failures, int DeadLetterCapacity = int.MaxValue)
    : RelayCommand(Token)
{
    internal override StoreCommandKind Kind => StoreCommandKind.OutboxFail;

    internal override void Write(ByteWriter writer)
    {
        writer.Number(Token);
        writer.Number(Failures.Count);
        foreach (OutboxFailure failure in Failures)
        {
            writer.Id(failure.MessageId);
            writer.Text(failure.Error);
            writer.Flag(failure.RetryAfter is not null);
            if (failure.RetryAfter is { } delay)
                writer.Number(delay > TimeSpan.Zero ? delay.Ticks : 0);
        }

        writer.Number(DeadLetterCapacity);
    }

    internal static OutboxFail Read(ref ByteReader reader) => new(
        reader.Number(),
        ReadList(
            ref reader,
            minBytesPerItem: 18,
            static (ref item) => new OutboxFailure(item.Id(), item.Text(), item.Flag() ? item.Duration() : null)),
        (int)Math.Clamp(reader.Number(), 0, int.MaxValue));

    protected override object ApplyAllowed(StoreStateBuilder update)
    {
        foreach (OutboxFailure failure in Failures)
            OutboxTable.Fail(update, failure, DeadLetterCapacity);
        return Unit.Value;
    }
}

/// <summary>Moves a dead letter back to the messages that the relay publishes.</summary>
internal sealed record OutboxReplay(Guid MessageId, long OutboxCapacity) : StoreCommand
{
    internal override StoreCommandKind Kind => StoreCommandKind.OutboxReplay;

    internal override void Write(ByteWriter writer)
    {
        writer.Id(MessageId);
        writer.Number(OutboxCapacity);
    }

    internal static OutboxReplay Read(ref ByteReader reader) => new(reader.Id(), reader.Number());

    internal override object Apply(StoreStateBuilder update)
    {
        int count = update[StoreTable.Messages].Count;
        if (!update[StoreTable.DeadIds].TryGet(TableKeys.Of(MessageId), out StoredRecord deadId))
            return CatgaError.NotFound($"dead letter {MessageId}");
        if (count >= OutboxCapacity)
            return StoreErrors.OutboxFull(count, OutboxCapacity);

        OutboxTable.Replay(update, deadId);
        return Unit.Value;
    }
}
