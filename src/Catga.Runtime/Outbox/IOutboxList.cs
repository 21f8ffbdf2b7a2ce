namespace Catga.Outbox;

/// <summary>Lets operators list the messages of an outbox, and retry or remove the pending ones.</summary>
/// <remarks>In a cluster, every node can read, and the leader makes the changes.</remarks>
internal interface IOutboxList
{
    /// <summary>Reads the next messages that have a state, in the order of their positions.</summary>
    /// <param name="state">The state of the messages.</param>
    /// <param name="after">The position of the last message that the caller has read; 0 to read the first ones.</param>
    /// <param name="max">The maximum number of messages. A store can return fewer if they are large.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The messages; none at the end of the list.</returns>
    ValueTask<IReadOnlyList<ListedMessage>> ReadAsync(
        MessageState state, long after, int max, CancellationToken cancellationToken);

    /// <summary>Finds a message; null if it is not in the outbox.</summary>
    ValueTask<ListedMessage?> FindAsync(Guid messageId, CancellationToken cancellationToken);

    /// <summary>Counts the messages that have failed, and get another attempt.</summary>
    ValueTask<int> CountRetriedAsync(CancellationToken cancellationToken);

    /// <summary>Ends the backoff of a message that is being retried. Other messages are not found.</summary>
    ValueTask<CatgaResult<Unit>> RetryNowAsync(Guid messageId, CancellationToken cancellationToken);

    /// <summary>Removes a pending message. An attempt that has already started can still succeed.</summary>
    ValueTask<CatgaResult<Unit>> StopAsync(Guid messageId, CancellationToken cancellationToken);
}

/// <summary>A built-in outbox, which can list all messages. A custom one lists only its dead letters.</summary>
internal interface IListedOutbox
{
    IOutboxList List { get; }
}

/// <summary>The state of an undelivered message.</summary>
internal enum MessageState
{
    /// <summary>No attempt has failed.</summary>
    Waiting,

    /// <summary>An attempt has failed, and another one follows.</summary>
    Retried,

    /// <summary>The last attempt has failed.</summary>
    Failed,
}

/// <summary>A message with its position in the list of its state.</summary>
internal sealed record ListedMessage(OutboxMessage Message, MessageState State, long Position)
{
    /// <summary>Describes a message that is not a dead letter.</summary>
    internal static ListedMessage Pending(OutboxMessage message, long position) =>
        new(message, message.Attempts > 0 ? MessageState.Retried : MessageState.Waiting, position);

    internal static CatgaError NotRetried(Guid messageId) => CatgaError.NotFound($"retried message {messageId}");

    internal static CatgaError NotWaiting(Guid messageId) => CatgaError.NotFound($"waiting message {messageId}");
}
