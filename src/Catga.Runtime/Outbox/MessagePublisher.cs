using Catga.Background;
using Catga.Cluster;
using Catga.Messaging;
using Catga.Redelivery;
using Catga.Telemetry;

namespace Catga.Outbox;

/// <summary>Publishes one message, and reports a failure.</summary>
internal sealed class MessagePublisher(
    IMessageBus bus, OutboxRelayOptions options, TimeProvider clock, WorkLogger<OutboxRelay> logger)
{
    private const int MaxErrorLength = 1_000;

    // Occasional failures are left to retries and dead-lettering, and do not affect the health check.
    private const int ManyFailures = 100;
    private static readonly TimeSpan FailureWindow = TimeSpan.FromMinutes(1);

    private readonly FailureStreaks _streaks = new(FailureWindow, clock);
    private bool _isBusDown;

    /// <summary>Whether errors get their details. A custom store expects one short line.</summary>
    internal bool AddsDetails { get; init; }

    /// <summary>Whether this process lacks the broker or a handler, which another process may have.</summary>
    internal bool CannotPublish { get; set; }

    /// <summary>When the running relay has begun.</summary>
    internal DateTimeOffset RelayStartedAt { get; set; }

    private AttemptPolicy Policy =>
        AttemptPolicy.Exponential(options.MaxAttempts, options.FirstRetryDelay, options.MaxRetryDelay);

    /// <summary>Describes the message types that have failed many times in a row without a success.</summary>
    internal IEnumerable<string> FindProblems() => _streaks.Find(ManyFailures, FailureWindow).Select(streak =>
        $"Outbox messages named {streak.Name} have failed {streak.Count} times in a row; see the log.");

    /// <summary>Publishes a message.</summary>
    /// <returns>The failure; null when the message was published.</returns>
    /// <exception cref="OperationCanceledException">
    /// The relay stops. This says nothing about the message, and the next claim returns it again.
    /// </exception>
    internal async ValueTask<OutboxFailure?> PublishAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (bus is IDeliversInProcess && message.Attempts == 0 && message.CreatedAt < RelayStartedAt
            && message.Headers.ContainsKey(MessageHeaders.Redelivered)
            && !message.Headers.ContainsKey(MessageHeaders.Replayed))
        {
            message = message with { IsInherited = true };
        }

        TimeLimit? limit = null;
        try
        {
            using IDisposable? slot = bus is IDeliversInProcess handlers
                ? await handlers.EnterAsync(message, cancellationToken).ConfigureAwait(false)
                : null;
            limit = new(options.Timeout, clock, cancellationToken);
            await bus.PublishAsync(message, limit.Token).ConfigureAwait(false);
            _streaks.End(message.Name);
            Volatile.Write(ref _isBusDown, value: false);
            return null;
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (OperationCanceledException cancelled) when (limit is { HasPassed: true })
        {
            return CreateFailure(message, new TimeoutException(
                $"Publishing took longer than OutboxRelayOptions.Timeout ({options.Timeout})."
                + (Failures.FindHandler(cancelled) is { } handler
                    ? $" {handler} was cancelled. Add [Background] to a slow handler so that it has its own timeout."
                    : "")));
        }
        catch (Exception failure)
        {
            if (failure is BusUnavailableException && (message.Attempts > 0 || limit is { HasPassed: true }))
                CannotPublish = true;
            return CreateFailure(message, failure, hasWaited: limit is { HasPassed: true });
        }
        finally
        {
            limit?.Dispose();
        }
    }

    private OutboxFailure CreateFailure(OutboxMessage message, Exception thrown, bool hasWaited = false)
    {
        _streaks.Extend(message.Name);
        int attempts = message.Attempts + 1;
        AttemptOutcomeKind outcome = thrown is BusUnavailableException ? AttemptOutcomeKind.Unavailable
            : RedeliveryPolicy.Event.IsFinal(thrown) ? AttemptOutcomeKind.PermanentFailure
            : AttemptOutcomeKind.Failed;

        // If the bus waits for its connection, a growing delay would only outlast the outage.
        int failures = outcome == AttemptOutcomeKind.Unavailable && hasWaited ? 0 : message.Attempts;
        TimeSpan? retryAfter = Policy.Decide(outcome, message.Id, failures).RetryAfter;
        using IDisposable? scope = WorkLogScope
            .OfDelivery(message.Id, message.Name, CommandContext.OutboxOrigin, attempts, message.Headers).Begin(logger);

        // An outage of the bus is logged for its first message only.
        if (retryAfter is not { } delay)
            OutboxLog.BecameDeadLetter(logger, thrown, message.Name, message.Id, attempts);
        else if (thrown is not BusUnavailableException || !Interlocked.Exchange(ref _isBusDown, value: true))
            OutboxLog.PublicationFailed(logger, thrown, message.Name, message.Id, attempts, delay);

        KeyValuePair<string, object?> name = new(CatgaTelemetry.MessageName, message.Name);
        CatgaInstruments.OutboxFailed.Add(1, name);
        if (retryAfter is null)
            CatgaInstruments.OutboxDead.Add(1, name);

        string error = Failures.Describe(thrown);
        string details = AddsDetails && outcome != AttemptOutcomeKind.Unavailable ? FailureDetails.Write(thrown) : "";
        error = error[..int.Min(error.Length, MaxErrorLength)];
        return new OutboxFailure(message.Id, error + details, retryAfter);
    }
}
