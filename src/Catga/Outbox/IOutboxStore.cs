namespace Catga.Outbox;

/// <summary>
/// Stores messages until they are published. Databases and the replicated store implement this interface.
/// </summary>
/// <remarks>
/// <para>
/// A relay claims messages with a fencing token, publishes them, and completes them with the same token. The first
/// claim with a newer token replaces all older tokens: calls with an older token then fail with
/// <see cref="CatgaErrorCodes.Fenced"/> and change nothing. A message stays in the store until it is completed, so it
/// is published at least once. If it may have been published before, it has the header
/// <see cref="Messaging.MessageHeaders.Redelivered"/>.
/// </para>
/// <para>
/// Messages with the same key are claimed in the order in which they were stored. If the publication of a message
/// fails, later messages with the same key wait until it is published or becomes a dead letter. Messages with other
/// keys do not wait. No message waits for a message that is only delayed.
/// </para>
/// </remarks>
public interface IOutboxStore
{
    /// <summary>Stores all of the messages, or none of them.</summary>
    /// <remarks>
    /// If the caller uses a transaction that the store knows, the messages are stored in that transaction. Otherwise,
    /// they are stored immediately.
    /// </remarks>
    /// <param name="messages">The messages, in order. Their IDs must be new.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting before the messages are stored.</param>
    /// <returns>
    /// A success, or the reason why nothing was stored: <see cref="CatgaErrorCodes.Unavailable"/> when the store is
    /// full.
    /// </returns>
    /// <exception cref="ArgumentException">An ID is already in the store, or occurs twice in the list.</exception>
    ValueTask<CatgaResult<Unit>> AppendAsync(
        IReadOnlyList<EnqueuedMessage> messages, CancellationToken cancellationToken = default);

    /// <summary>Claims the next messages to publish, and fences out relays with older tokens.</summary>
    /// <remarks>
    /// A relay can claim again while it is still publishing. Messages that were claimed but not completed are
    /// returned again, with the redelivered header.
    /// </remarks>
    /// <param name="token">The fencing token of the relay.</param>
    /// <param name="max">The maximum number of messages; at least 1.</param>
    /// <param name="cancellationToken">Canceled when the relay stops.</param>
    /// <returns>
    /// The messages in the order in which they were stored, or an empty list when none is due. An error when a newer
    /// token has replaced this one.
    /// </returns>
    ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimAsync(
        FencingToken token, int max, CancellationToken cancellationToken = default);

    /// <summary>Removes published messages from the store.</summary>
    /// <param name="token">The token with which the messages were claimed.</param>
    /// <param name="messageIds">The IDs of the messages. IDs that are no longer in the store are ignored.</param>
    /// <param name="cancellationToken">
    /// Canceled when the relay stops waiting. The messages may then be published again.
    /// </param>
    /// <returns>A success, or an error when a newer token has replaced this one.</returns>
    ValueTask<CatgaResult<Unit>> CompleteAsync(
        FencingToken token, IReadOnlyList<Guid> messageIds, CancellationToken cancellationToken = default);

    /// <summary>Records that messages could not be published.</summary>
    /// <param name="token">The token with which the messages were claimed.</param>
    /// <param name="failures">
    /// The messages that failed, with the reasons. Messages that are no longer in the store are ignored.
    /// </param>
    /// <param name="cancellationToken">
    /// Canceled when the relay stops waiting. The messages may then be published again.
    /// </param>
    /// <returns>A success, or an error when a newer token has replaced this one.</returns>
    ValueTask<CatgaResult<Unit>> FailAsync(
        FencingToken token, IReadOnlyList<OutboxFailure> failures, CancellationToken cancellationToken = default);

    /// <summary>
    /// Waits until there is a message to claim. The method does not poll; a change in the store ends the wait.
    /// </summary>
    /// <param name="token">The fencing token of the relay.</param>
    /// <param name="cancellationToken">Canceled when the relay stops.</param>
    /// <returns>
    /// A success when there is a message to claim, or an error when a newer token has replaced this one.
    /// </returns>
    ValueTask<CatgaResult<Unit>> WaitForPendingAsync(FencingToken token, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the messages that can be claimed now, without claiming them. Several callers can read the same messages.
    /// </summary>
    /// <remarks>
    /// Use this method for a custom relay, and make sure that only one instance runs in the cluster. Catga's relay uses
    /// <see cref="ClaimAsync"/>, and keeps running unless <c>AddOutboxProcessor&lt;TTask&gt;()</c> replaces it. While
    /// it runs, a singleton task that injects <see cref="Messaging.IMessageBus"/> gets no messages from this method.
    /// </remarks>
    /// <param name="max">The maximum number of messages; at least 1.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The messages in the order in which they were stored.</returns>
    ValueTask<IReadOnlyList<OutboxMessage>> GetPendingAsync(int max, CancellationToken cancellationToken = default);

    /// <summary>Removes a published message from the store.</summary>
    /// <remarks>
    /// This method does not check a fencing token, so it does not reject a former relay. Catga's relay uses
    /// <see cref="CompleteAsync"/>.
    /// </remarks>
    /// <param name="messageId">The ID of the message. An ID that is no longer in the store is ignored.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>A task that completes when the message is removed.</returns>
    ValueTask MarkProcessedAsync(Guid messageId, CancellationToken cancellationToken = default);
}
