using Catga.Messaging;

namespace Catga.Outbox;

/// <summary>A message that is about to be stored.</summary>
/// <param name="Envelope">The message.</param>
/// <param name="Delay">How long to wait before the message is published, measured by the store's clock.</param>
public sealed record EnqueuedMessage(MessageEnvelope Envelope, TimeSpan Delay = default)
{
    /// <summary>Whether the id was created together with this object, so that no store can contain it yet.</summary>
    internal bool HasNewId { get; init; }
}
