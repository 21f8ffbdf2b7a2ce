namespace Catga.Outbox;

/// <summary>Describes a failed attempt to publish a message, and whether to retry it.</summary>
/// <param name="MessageId">The ID of the message.</param>
/// <param name="Error">The reason, in one line.</param>
/// <param name="RetryAfter">
/// How long to wait before the next attempt, measured by the store's clock. Later messages with the same key wait too.
/// With null, the message becomes a dead letter and the later messages continue.
/// </param>
public sealed record OutboxFailure(Guid MessageId, string Error, TimeSpan? RetryAfter);
