using System.Runtime.InteropServices;

namespace Catga.Store;

/// <summary>Provides message counts for the replicated store's outbox.</summary>
/// <remarks>
/// <see cref="Outbox.IOutboxOperations"/> provides counts for any outbox, and also lists the dead letters.
/// </remarks>
public interface IOutboxStatistics
{
    /// <summary>Reads the statistics. This works on every node and is fast, even with many messages.</summary>
    /// <param name="consistency">How recent the statistics must be. Default: linearizable.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The statistics, or one of the errors of <see cref="IReplicatedStore.ReadAsync"/>.</returns>
    ValueTask<CatgaResult<OutboxStatistics>> ReadAsync(
        ReadConsistency consistency = ReadConsistency.Linearizable, CancellationToken cancellationToken = default);
}

/// <summary>A snapshot of the outbox message counts.</summary>
[StructLayout(LayoutKind.Auto)]
public readonly record struct OutboxStatistics
{
    /// <summary>The number of unpublished messages, including delayed and failed messages.</summary>
    /// <value>0 to <see cref="StoreOptions.OutboxCapacity"/>.</value>
    public int Pending { get; init; }

    /// <summary>
    /// The number of messages published since the store was created. Each message counts once, even if it was
    /// republished after a failure.
    /// </summary>
    /// <value>Never decreases.</value>
    public long Published { get; init; }

    /// <summary>The number of dead letters.</summary>
    public int Dead { get; init; }

    /// <summary>
    /// The time since the oldest pending message was stored. A delayed message's age also starts when it is stored, and
    /// a replayed dead letter counts as the newest message.
    /// </summary>
    /// <value>Zero or more; null if no message is pending.</value>
    public TimeSpan? OldestAge { get; init; }

    /// <summary>
    /// Whether messages are pending and nothing publishes them, because the application does not call
    /// <c>AddOutboxProcessor</c>.
    /// </summary>
    /// <value>Becomes true within 10 seconds after the first message is stored.</value>
    public bool HasNoSender { get; init; }
}
