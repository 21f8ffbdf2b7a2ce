namespace Catga.Outbox;

/// <summary>
/// Gives operators access to dead letters: messages that could not be published after the last attempt.
/// </summary>
public interface IOutboxDeadLetters
{
    /// <summary>Reads the oldest dead letters.</summary>
    /// <param name="max">The maximum number of messages; at least 1.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The messages, starting with the one that became a dead letter first. <see cref="OutboxMessage.LastError"/> says
    /// why each one failed.
    /// </returns>
    ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(int max, CancellationToken cancellationToken = default);

    /// <summary>
    /// Republishes a dead letter. The message keeps its ID, gets the <c>catga-replayed</c> header, and is queued after
    /// all other messages with the same key.
    /// </summary>
    /// <param name="messageId">The ID of the message.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// A success; <see cref="CatgaErrorCodes.NotFound"/> when there is no dead letter with this ID; or
    /// <see cref="CatgaErrorCodes.Unavailable"/> when the store is full.
    /// </returns>
    ValueTask<CatgaResult<Unit>> ReplayAsync(Guid messageId, CancellationToken cancellationToken = default);
}
