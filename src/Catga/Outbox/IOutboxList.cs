namespace Catga.Outbox;

/// <summary>Shows operators the messages of an outbox, and lets them decide about those that still wait.</summary>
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

    /// <summary>Ends the pause of a message that is being retried. For any other message, it finds nothing.</summary>
    ValueTask<CatgaResult<Unit>> RetryNowAsync(Guid messageId, CancellationToken cancellationToken);

    /// <summary>Removes a message that is no dead letter. An attempt that has begun can still succeed.</summary>
    ValueTask<CatgaResult<Unit>> StopAsync(Guid messageId, CancellationToken cancellationToken);
}

/// <summary>An outbox of Catga. One of an application can only show its dead letters.</summary>
internal interface IListedOutbox
{
    IOutboxList List { get; }
}

/// <summary>What has become of a message that is not delivered yet.</summary>
internal enum MessageState
{
    /// <summary>No attempt has failed.</summary>
    Waiting,

    /// <summary>An attempt has failed, and another one follows.</summary>
    Retried,

    /// <summary>The last attempt has failed.</summary>
    Failed,
}

/// <summary>A message with its place in the list of its state.</summary>
internal sealed record ListedMessage(OutboxMessage Message, MessageState State, long Position)
{
    /// <summary>Describes a message that is no dead letter.</summary>
    internal static ListedMessage Pending(OutboxMessage message, long position) =>
        new(message, message.Attempts > 0 ? MessageState.Retried : MessageState.Waiting, position);

    internal static CatgaError NotRetried(Guid messageId) => CatgaError.NotFound($"retried message {messageId}");

    internal static CatgaError NotWaiting(Guid messageId) => CatgaError.NotFound($"waiting message {messageId}");
}
