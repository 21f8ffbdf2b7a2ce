using Catga.Background;
using Catga.Messaging;
using Catga.Telemetry;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Outbox;

/// <summary>Publishes the messages of the outbox to the bus. Each message is published at least once.</summary>
/// <remarks>
/// Messages with different keys are published in parallel, and messages with the same key sequentially. A failed
/// message delays only messages with the same key. With Catga's stores, neither retries nor a backlog for one key or
/// name block other messages. If the process crashes after publishing a message but before the store records that, the
/// message is published again with the same ID. A message still waits behind a backlog of the same name that has many
/// keys or none, and nothing overtakes a backlog if Parallelism is 1. With a custom IOutboxStore, names share the
/// parallelism only within the first BatchSize messages.
/// </remarks>
/// <param name="store">Stores the messages.</param>
/// <param name="bus">Receives the messages.</param>
/// <param name="options">The batch size, the parallelism and the retries.</param>
/// <param name="clock">Measures the timeouts.</param>
/// <param name="logger">Logs failures.</param>
public sealed class OutboxRelay(
    IOutboxStore store,
    IMessageBus bus,
    IOptions<OutboxRelayOptions> options,
    TimeProvider clock,
    ILogger<OutboxRelay>? logger = null)
{
    private readonly OutboxRelayOptions _options = options.Value;

    /// <summary>Reports the relay's progress to the health check; null if the relay is not monitored.</summary>
    internal StallTracker? Progress { get; init; }

    /// <summary>Whether the relay ends when it cannot publish, so that another process can try.</summary>
    internal bool CanResign { get; set; }

    internal bool HasResigned => CanResign && Publisher.CannotPublish;

    private WorkLogger<OutboxRelay> Logger => logger as WorkLogger<OutboxRelay> ?? new(new WorkLogScopes(), logger);

    private MessagePublisher Publisher =>
        field ??= new(bus, _options, clock, Logger) { AddsDetails = store is IListedOutbox };

    internal IEnumerable<string> FindProblems() => Publisher.FindProblems();

    /// <summary>Publishes messages until another relay takes over.</summary>
    /// <param name="token">
    /// The fencing token of the relay. It must be newer than the token of every earlier relay.
    /// </param>
    /// <param name="cancellationToken">
    /// Canceled when the relay stops. Messages that are already published are still reported to the store.
    /// </param>
    /// <returns>
    /// The reason why the relay cannot continue: <see cref="CatgaErrorCodes.Fenced"/> if another relay has taken over,
    /// or another store error.
    /// </returns>
    public async ValueTask<CatgaError> RunAsync(FencingToken token, CancellationToken cancellationToken = default)
    {
        try
        {
            return (await RunAsync(token, Timeout.InfiniteTimeSpan, whenAccepted: null, cancellationToken)
                .ConfigureAwait(false))!;
        }
        finally
        {
            Progress?.MarkIdle(); // Only the caller knows whether the relay has to start again.
        }
    }

    /// <summary>Publishes messages until another relay takes over, or the idle timeout expires.</summary>
    /// <param name="token">The fencing token of the relay.</param>
    /// <param name="idleLimit">How long the relay waits for a message.</param>
    /// <param name="whenAccepted">Called when the store has accepted the token.</param>
    /// <param name="cancellationToken">Cancelled when the relay stops.</param>
    /// <returns>The store's error; null if the idle timeout expired.</returns>
    internal async ValueTask<CatgaError?> RunAsync(
        FencingToken token, TimeSpan idleLimit, Action? whenAccepted, CancellationToken cancellationToken)
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        RelayQueue queue = new(Publisher, _options, end.Token);
        RelayLoop loop = new(store, queue, token, _options, clock, Progress) { Resigns = () => HasResigned };
        (Publisher.CannotPublish, Publisher.RelayStartedAt) = (false, clock.GetUtcNow());
        var relayed = store as IRelayedOutbox;
        relayed?.Connect(queue);
        try
        {
            CatgaError? error = await loop.RunAsync(idleLimit, whenAccepted, end.Token).ConfigureAwait(false);

            // Let running handlers finish. Messages that wait for a broker are better left to another process.
            if (HasResigned)
            {
                TimeSpan drainTimeout = bus is IDeliversInProcess ? _options.Timeout : TimeSpan.FromSeconds(1);
                await queue.CloseAsync().WaitAsync(drainTimeout, clock.Real(), end.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return error;
        }
        finally
        {
            relayed?.Connect(null);
            await end.CancelAsync().ConfigureAwait(false);
            await queue.CloseAsync().ConfigureAwait(false);
            if (queue.HasOutcome)
                await loop.ReportAsync(queue.TakeOutcome()).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Claims the messages that are due, publishes them, and reports the outcome to the store. Use this method in a
    /// custom loop. <see cref="RunAsync(FencingToken, CancellationToken)"/> is faster, because it does not wait for the
    /// slowest message.
    /// </summary>
    /// <param name="token">
    /// The fencing token of the relay. It must be newer than the token of every earlier relay.
    /// </param>
    /// <param name="cancellationToken">
    /// Canceled when the relay stops. Messages that are already published are still reported to the store.
    /// </param>
    /// <returns>
    /// The number of messages by outcome, or <see cref="CatgaErrorCodes.Fenced"/> when another relay has taken over. In
    /// that case, this relay must stop, and the messages that it published last are published again.
    /// </returns>
    public async ValueTask<CatgaResult<RelayedBatch>> RelayNextBatchAsync(
        FencingToken token, CancellationToken cancellationToken = default)
    {
        CatgaResult<IReadOnlyList<OutboxMessage>> claimed =
            await store.ClaimAsync(token, _options.BatchSize, cancellationToken).ConfigureAwait(false);
        if (!claimed.TryGetValue(out IReadOnlyList<OutboxMessage>? messages, out CatgaError? error))
            return error;

        RelayQueue queue = new(Publisher, _options, cancellationToken);
        queue.Add(messages);
        await queue.CloseAsync().ConfigureAwait(false);
        RelayOutcome outcome = queue.TakeOutcome();
        error = await new RelayLoop(store, queue, token, _options, clock).ReportAsync(outcome).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        int dead = outcome.Failed.Count(each => each.Failure.RetryAfter is null);
        return error is null
            ? new RelayedBatch(messages.Count, outcome.Published.Count, outcome.Failed.Count - dead, dead)
            : error;
    }
}
