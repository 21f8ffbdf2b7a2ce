using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The state of an outbox message. The values are stored in the database and must not change.</summary>
/// <remarks>
/// A negative value means that the message is waiting behind a failed message with the same key. Each key has its own
/// value, so that the state index also finds a key's next message, regardless of what is waiting behind it.
/// </remarks>
public enum OutboxState
{
    /// <summary>The message can be published.</summary>
    Ready = 0,

    /// <summary>The message waits until <see cref="OutboxRow.DueAt"/>.</summary>
    Waiting = 1,

    /// <summary>The message is a dead letter.</summary>
    Dead = 2,
}

/// <summary>Calculates the state of messages that wait behind a failed one.</summary>
internal static class BlockedMessageStateCalculator
{
    /// <summary>The state of the messages behind a failed one with this key. Two keys rarely have the same.</summary>
    internal static OutboxState StateBehind(string key) =>
        (OutboxState)(BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key))) | int.MinValue);
}
