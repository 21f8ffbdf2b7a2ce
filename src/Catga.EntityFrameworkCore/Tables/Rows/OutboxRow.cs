using System.Data.Common;
using System.Text.Json;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A message that is not published yet, or a dead letter.</summary>
public class OutboxRow : TableRow
{
    /// <summary>How many values one statement may list, because databases limit the number of parameters.</summary>
    internal const int MaxParameters = 500;

    /// <summary>The maximum length of a key, because databases limit the length of the values in an index.</summary>
    private const int MaxKeyLength = 200;

    /// <summary>The position of the message among those with the same key.</summary>
    public virtual long Position { get; init; }

    public required virtual Guid MessageId { get; init; }

    public required virtual string Name { get; init; }

    public required virtual string ContentType { get; init; }

    public required virtual byte[] Payload { get; init; }

    public virtual string? Key { get; init; }

    public virtual string? TraceParent { get; init; }

    public virtual string? TraceState { get; init; }

    /// <summary>The headers as a JSON object; null when there are none.</summary>
    public virtual string? Headers { get; init; }

    public required virtual DateTime CreatedAt { get; init; }

    public required virtual OutboxState State { get; init; }

    /// <summary>When a waiting message is due, or when the message became a dead letter.</summary>
    public required virtual DateTime DueAt { get; init; }

    /// <summary>
    /// The number of failed attempts; -1 if the message has not failed but others with the same key are waiting for it.
    /// </summary>
    public virtual int Attempts { get; init; }

    public virtual string? LastError { get; init; }

    /// <summary>Whether a relay has claimed the message, in which case it may have been published.</summary>
    public virtual bool IsClaimed { get; init; }

    internal static void Configure(EntityTypeBuilder<OutboxRow> table)
    {
        table.StoreWholeValues();
        table.ToTable("CatgaOutbox");
        table.HasKey(message => message.Position);
        table.HasIndex(message => message.MessageId).IsUnique();
        table.HasIndex(message => new { message.State, message.Position });
        table.HasIndex(message => new { message.State, message.DueAt });
        table.HasIndex(message => message.Key);
        table.Property(message => message.Key).HasMaxLength(MaxKeyLength);
        table.Property(message => message.CreatedAt).HasConversion<UtcConverter>();
        table.Property(message => message.DueAt).HasConversion<UtcConverter>();
    }

    /// <summary>
    /// Creates the row of a new message. If <paramref name="isClaimed"/>, the relay gets the message without
    /// reading this row.
    /// </summary>
    internal static OutboxRow Create(EnqueuedMessage message, DateTime now, bool isClaimed)
    {
        MessageEnvelope envelope = message.Envelope;
        if (envelope.Key?.Length > MaxKeyLength)
        {
            throw new ArgumentException(
                $"The key of {envelope.Name} has {envelope.Key.Length} characters, but the database outbox allows at "
                + $"most {MaxKeyLength}.", nameof(message));
        }

        if (envelope.Key is not null && !StorableText.IsStorable(envelope.Key))
        {
            throw new ArgumentException(
                $"The key of {envelope.Name} contains a character that databases cannot store: a null character or an "
                + "unpaired surrogate.", nameof(message));
        }

        return new()
        {
            MessageId = envelope.Id,
            Name = envelope.Name,
            ContentType = envelope.ContentType,
            Payload = envelope.Payload.ToArray(),
            Key = envelope.Key,
            TraceParent = envelope.TraceParent,
            TraceState = envelope.TraceState is null ? null : StorableText.Clean(envelope.TraceState),
            Headers = WriteHeaders(envelope.Headers),
            CreatedAt = now,
            State = message.Delay > TimeSpan.Zero ? OutboxState.Waiting : OutboxState.Ready,
            DueAt = now + message.Delay,
            IsClaimed = isClaimed,
        };
    }

    /// <summary>Reads all columns but the position.</summary>
    internal static OutboxRow Read(BatchTable table, DbDataReader row) => new()
    {
        MessageId = table.Read<Guid>(row, nameof(MessageId)),
        Name = table.Read<string>(row, nameof(Name)),
        ContentType = table.Read<string>(row, nameof(ContentType)),
        Payload = table.Read<byte[]>(row, nameof(Payload)),
        Key = table.Read<string?>(row, nameof(Key)),
        TraceParent = table.Read<string?>(row, nameof(TraceParent)),
        TraceState = table.Read<string?>(row, nameof(TraceState)),
        Headers = table.Read<string?>(row, nameof(Headers)),
        CreatedAt = table.Read<DateTime>(row, nameof(CreatedAt)),
        State = table.Read<OutboxState>(row, nameof(State)),
        DueAt = table.Read<DateTime>(row, nameof(DueAt)),
        Attempts = table.Read<int>(row, nameof(Attempts)),
        LastError = table.Read<string?>(row, nameof(LastError)),
        IsClaimed = table.Read<bool>(row, nameof(IsClaimed)),
    };

    /// <summary>Creates the row of a dead letter that is published again, behind all other messages.</summary>
    internal OutboxRow Replay(DateTime now) => new()
    {
        MessageId = MessageId,
        Name = Name,
        ContentType = ContentType,
        Payload = Payload,
        Key = Key,
        TraceParent = TraceParent,
        TraceState = TraceState,
        Headers = WriteHeaders(ToMessage().HeadersWith(MessageHeaders.Replayed, "true")),
        CreatedAt = CreatedAt,
        State = OutboxState.Ready,
        DueAt = now,
        LastError = LastError,
    };

    internal OutboxMessage ToMessage() => new(new MessageEnvelope
    {
        Id = MessageId,
        Name = Name,
        ContentType = ContentType,
        Payload = Payload,
        Key = Key,
        TraceParent = TraceParent,
        TraceState = TraceState,
        Headers = Headers is null
            ? MessageHeaders.None
            : JsonSerializer.Deserialize(Headers, TableJson.Default.DictionaryStringString)!,
    })
    {
        CreatedAt = new DateTimeOffset(CreatedAt),
        DueAt = State == OutboxState.Waiting ? new DateTimeOffset(DueAt) : null,
        Attempts = int.Max(0, Attempts),
        LastError = LastError,
    };

    /// <summary>The message for a relay, with a header if it may have been published before.</summary>
    internal OutboxMessage ToClaimedMessage()
    {
        OutboxMessage message = ToMessage();
        return IsClaimed
            ? message with { Headers = message.HeadersWith(MessageHeaders.Redelivered, "true") }
            : message;
    }

    private static string? WriteHeaders(IReadOnlyDictionary<string, string> headers) =>
        headers.Count == 0
            ? null
            : JsonSerializer.Serialize(new(headers), TableJson.Default.DictionaryStringString);
}
