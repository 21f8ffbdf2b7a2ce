using Catga.Raft.Hosting.Format;

namespace Catga.Store.Inboxes;

/// <summary>A reply that a transaction records. Every repeat of the message gets this reply.</summary>
internal sealed record RecordedReply
{
    internal required ReplyKind Kind { get; init; }

    /// <summary>The message and its caller.</summary>
    internal required byte[] Key { get; init; }

    /// <summary>A digest of the content of the message; empty if contents are not compared.</summary>
    internal required byte[] Digest { get; init; }

    /// <summary>The reply in the format of <see cref="ReplyFormat"/>.</summary>
    internal required ReadOnlyMemory<byte> Reply { get; init; }

    /// <summary>How long the reply is stored.</summary>
    internal required TimeSpan Window { get; init; }

    /// <summary>The memory limit for replies of this kind, in bytes. Above it, the oldest are removed.</summary>
    internal required long MaxBytes { get; init; }

    /// <summary>The maximum amount of memory that the reply uses in the store, in bytes.</summary>
    internal long Cost => Reply.Length + (2L * Key.Length) + Digest.Length + 256;

    internal void Write(ByteWriter writer)
    {
        writer.Byte((byte)Kind);
        writer.Bytes(Key);
        writer.Bytes(Digest);
        writer.Bytes(Reply.Span);
        writer.Number(Window.Ticks);
        writer.Number(MaxBytes);
    }

    internal static RecordedReply Read(ref ByteReader reader) => new()
    {
        Kind = ReadKind(ref reader),
        Key = reader.Bytes(),
        Digest = reader.Bytes(),
        Reply = reader.Memory(),
        Window = reader.Duration(),
        MaxBytes = reader.Number(),
    };

    private static ReplyKind ReadKind(ref ByteReader reader) =>
        reader.Byte() is var kind && Enum.IsDefined((ReplyKind)kind)
            ? (ReplyKind)kind
            : throw new InvalidDataException($"A stored response has an unknown kind: {kind}.");
}

/// <summary>The kinds of recorded replies. Each kind has its own table.</summary>
internal enum ReplyKind : byte
{
    /// <summary>A reply to a message with its own id, such as an idempotency key of a client.</summary>
    Client = 0,

    /// <summary>A reply to a message that was sent by a consumer of the outbox.</summary>
    Consumer = 1,

    /// <summary>A reply to a command that another node has forwarded.</summary>
    Command = 2,
}
