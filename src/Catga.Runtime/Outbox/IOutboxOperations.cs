namespace Catga.Outbox;

/// <summary>
/// Lets operators inspect an outbox and replay or discard messages that could not be published. Every Catga outbox
/// registers this service.
/// </summary>
/// <remarks>
/// In a cluster with the replicated store, only the leader can replay and discard messages. On other nodes, these
/// methods return the error <c>catga.not_leader</c>.
/// </remarks>
public interface IOutboxOperations : IOutboxDeadLetters
{
    private const int BatchSize = 100;

    /// <summary>Reads the state of the outbox, as this node knows it.</summary>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The state. A database store must count its messages to provide it.</returns>
    ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default);

    /// <summary>Removes a dead letter without publishing it.</summary>
    /// <param name="messageId">The ID of the message.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// A success, or <see cref="CatgaErrorCodes.NotFound"/> when there is no dead letter with this ID.
    /// </returns>
    ValueTask<CatgaResult<Unit>> DiscardAsync(Guid messageId, CancellationToken cancellationToken = default);

    /// <summary>Republishes all dead letters, oldest first.</summary>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The number of replayed messages, or the first error from <see cref="IOutboxDeadLetters.ReplayAsync"/>. After an
    /// error, the remaining messages stay dead letters.
    /// </returns>
    async ValueTask<CatgaResult<int>> ReplayAllAsync(CancellationToken cancellationToken = default)
    {
        // A replayed message can fail immediately and reappear at the end of the dead letters.
        HashSet<Guid> seen = [];
        int replayed = 0;
        while (true)
        {
            IReadOnlyList<OutboxMessage> dead = await GetDeadAsync(BatchSize, cancellationToken).ConfigureAwait(false);
            Guid[] next = [.. dead.Select(message => message.Id).Where(seen.Add)];
            if (next.Length == 0)
                return replayed;

            foreach (Guid messageId in next)
            {
                CatgaResult<Unit> result = await ReplayAsync(messageId, cancellationToken).ConfigureAwait(false);
                if (result.IsSuccess)
                    replayed++;
                else if (result.Error.Code != CatgaErrorCodes.NotFound) // Another caller may have been faster.
                    return result.Error;
            }
        }
    }
}
