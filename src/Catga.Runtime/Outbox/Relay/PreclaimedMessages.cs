using Catga.Messaging;

namespace Catga.Outbox;

/// <summary>
/// The messages that handlers of this process have stored as if they were claimed, so that their first claim need not
/// change them. This class is not thread-safe.
/// </summary>
internal sealed class PreclaimedMessages
{
    private const int MaxCount = 10_000;

    private readonly HashSet<Guid> _ids = [];

    internal bool TryAdd(Guid messageId) => _ids.Count < MaxCount && _ids.Add(messageId);

    internal bool Remove(Guid messageId) => _ids.Remove(messageId);

    /// <summary>Marks an expected message as a first delivery, because it was never published before.</summary>
    internal OutboxMessage Receive(OutboxMessage message) => !_ids.Remove(message.Id) ? message : message with
    {
        IsFirst = true,
        Headers = message.Headers.Count == 1
            ? MessageHeaders.None
            : message.Headers.Where(header => header.Key != MessageHeaders.Redelivered).ToDictionary(),
    };
}
