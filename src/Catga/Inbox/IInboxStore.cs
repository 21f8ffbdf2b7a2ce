namespace Catga.Inbox;

/// <summary>
/// Records handled messages and their replies. Databases and the replicated store implement this interface.
/// </summary>
/// <remarks>
/// The store decides how many replies it retains and for how long. After that, a duplicate counts as a new message. Do
/// not modify a recorded reply, because a store can return the same object for every duplicate.
/// </remarks>
public interface IInboxStore
{
    /// <summary>
    /// Requests the right to handle a message. If another caller is already handling it, this method waits for the
    /// result.
    /// </summary>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="key">The key of the message.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The right to handle the message, or the recorded reply. A caller that gets the right must release it with
    /// <see cref="RecordAsync"/> or <see cref="AbandonAsync"/>.
    /// </returns>
    ValueTask<InboxTurn<TResponse>> BeginAsync<TResponse>(InboxKey key, CancellationToken cancellationToken = default);

    /// <summary>Records the reply to a handled message. Every duplicate of the message receives this reply.</summary>
    /// <remarks>
    /// If the handler uses a transaction that the store knows, the reply is recorded in that transaction.
    /// </remarks>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="key">The key of the message. The caller must have the right to handle it.</param>
    /// <param name="reply">The reply, which can be a success or a failure.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting before the reply is recorded.</param>
    /// <returns>A task that completes when the reply is recorded.</returns>
    ValueTask RecordAsync<TResponse>(
        InboxKey key, CatgaResult<TResponse> reply, CancellationToken cancellationToken = default);

    /// <summary>Stops handling a message without recording a reply, so that the next caller can handle it.</summary>
    /// <param name="key">The key of the message. The caller must have the right to handle it.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>A task that completes when another caller can handle the message.</returns>
    ValueTask AbandonAsync(InboxKey key, CancellationToken cancellationToken = default);
}
