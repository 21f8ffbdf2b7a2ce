namespace Catga.Messaging;

/// <summary>
/// Provides the messages that this service received from a bus but could not handle. They are kept until an operator
/// retries or discards them.
/// </summary>
/// <remarks>Every node of the service can call these methods.</remarks>
public interface IFailedDeliveries
{
    /// <summary>Counts the failed messages.</summary>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The number of messages.</returns>
    ValueTask<int> CountAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads the oldest failed messages.</summary>
    /// <param name="max">The maximum number of messages; at least 1.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The messages, starting with the one that failed first.</returns>
    ValueTask<IReadOnlyList<FailedDelivery>> GetFailedAsync(int max, CancellationToken cancellationToken = default);

    /// <summary>Retries failed messages, oldest first. Their attempt counts are reset.</summary>
    /// <param name="max">The maximum number of messages.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The number of messages that were resent.</returns>
    ValueTask<int> SendAgainAsync(int max = int.MaxValue, CancellationToken cancellationToken = default);

    /// <summary>Retries one failed message. Its attempt count is reset.</summary>
    /// <param name="messageId">The ID of the message.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// A success, or <see cref="CatgaErrorCodes.NotFound"/> when there is no failed message with this ID.
    /// </returns>
    ValueTask<CatgaResult<Unit>> SendAgainAsync(Guid messageId, CancellationToken cancellationToken = default);

    /// <summary>Removes a failed message without handling it.</summary>
    /// <param name="messageId">The ID of the message.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// A success, or <see cref="CatgaErrorCodes.NotFound"/> when there is no failed message with this ID.
    /// </returns>
    ValueTask<CatgaResult<Unit>> DiscardAsync(Guid messageId, CancellationToken cancellationToken = default);

    /// <summary>Removes all failed messages.</summary>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The number of messages that were removed.</returns>
    ValueTask<int> DiscardAllAsync(CancellationToken cancellationToken = default);
}
