using Catga.Background;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Formats;
using Catga.Telemetry;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Handles a message, and applies its retry policy after a failure.</summary>
/// <remarks>
/// If a retry queue is full, the next attempt follows after one second. A message is copied to the dead-letter queue
/// before it is acknowledged, so after a crash in between, the copy remains and the original is redelivered.
/// </remarks>
internal sealed class RetryingMessageProcessor(
    HandlerInvoker invoker,
    IMessageFormat format,
    QueueTopology queues,
    ConsumedQueueRegistry consumed,
    SiblingApplicationBindings siblings,
    PendingRetryTracker retries,
    IOptions<RabbitMqOptions> options,
    TimeProvider clock,
    WorkLogger<RetryingMessageProcessor> logger)
{
    private readonly RabbitMqOptions _options = options.Value;

    /// <summary>Makes attempts until the message is handled, or has to wait in another queue.</summary>
    /// <returns>What replaces the message; null when it is handled.</returns>
    internal async Task<FailedMessageReplacement?> HandleAsync(
        ReceivedDelivery received, CancellationToken cancellationToken)
    {
        BasicDeliverEventArgs delivery = received.Delivery;
        if (delivery.BasicProperties.ReadText(HeaderNames.GivenUp) is not null)
            return new(MessageCopy.CreateFresh(delivery.BasicProperties, delivery.RoutingKey, delivery.Body, queues));

        if (received.Verdict > CrashVerdict.Suspect)
            return ReplaceAfterCrash(received);

        // All retries return to the queue of the service. There, they must not take the slots of that queue's messages.
        if (received.Queue != received.ConsumedQueue.Queue && (consumed.Find(received.Queue) is not null
            || await siblings.ReadsAsync(received.Queue, cancellationToken).ConfigureAwait(false)))
        {
            return new(MessageCopy.CreateForOwnQueue(received));
        }

        TypedEnvelope[] readings;
        try
        {
            readings = invoker.Read(received);
        }
        catch (FormatException failure)
        {
            RabbitMqLog.Unreadable(logger, received.Queue, failure.Message);
            FailureHistory history = new(FailedAttempts: 0, failure.Message, clock.GetUtcNow(), new());
            return new(MessageCopy.Create(received, queues.FailedQueue, history), FinalCauses: []);
        }

        return await RepeatAsync(received, readings, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Counts a message that has failed permanently, and tries to report it to other services.</summary>
    internal async Task ReportAsync(
        BrokerSession session, ReceivedDelivery received, FailedMessageReplacement replacement)
    {
        if (replacement.FinalCauses is not { } causes)
            return;

        CatgaInstruments.DeliveryGivenUp.Add(
            1, new KeyValuePair<string, object?>(CatgaTelemetry.DeliveryOrigin, $"queue {received.Queue}"));
        try
        {
            if (causes.Count == 0 || format.WriteFailure(received.Delivery, causes) is not { } notice)
                return;

            // If the exchanges cannot be declared, some of them may still exist.
            Task declaring = _options.DeclaresTopology && notice.PassesOnTo.Count > 0
                ? session.UseChannelAsync(channel => DeclareAsync(channel, notice), CancellationToken.None)
                : Task.CompletedTask;
            await declaring.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await session.PublishIsolatedAsync(notice).ConfigureAwait(false);
            await declaring.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The sender has chosen the address and the names, so they can be anything.
            RabbitMqLog.FailureNotReported(logger, queues.FailedQueue, failure.Message);
        }
    }

    private static async Task DeclareAsync(IChannel channel, Publication notice)
    {
        await channel.ExchangeDeclareAsync(notice.Exchange, ExchangeType.Fanout, durable: true).ConfigureAwait(false);
        foreach (string target in notice.PassesOnTo)
        {
            await channel.ExchangeDeclareAsync(target, ExchangeType.Fanout, durable: true).ConfigureAwait(false);
            await channel.ExchangeBindAsync(target, notice.Exchange, routingKey: "").ConfigureAwait(false);
        }
    }

    // The content is not read, because that can be what crashes the process.
    private FailedMessageReplacement ReplaceAfterCrash(ReceivedDelivery received)
    {
        const string Reason = "The process exited several times while handling this message, for example because of a "
            + "stack overflow or insufficient memory.";
        IReadOnlyBasicProperties properties = received.Delivery.BasicProperties;
        if (received.Verdict != CrashVerdict.Poison)
        {
            RabbitMqLog.Requeued(logger, properties.MessageId, received.Queue);
            return new(MessageCopy.CreateAfterCrash(received));
        }

        RabbitMqLog.Poison(logger, properties.MessageId, queues.FailedQueue, Reason);
        FailureHistory history =
            new(properties.ReadNumber(HeaderNames.FailedAttempts) + 1, Reason, clock.GetUtcNow(), new());
        return new(
            MessageCopy.Create(received, queues.FailedQueue, history),
            [new CatgaException(CatgaError.Permanent(Reason))]);
    }

    private async Task<FailedMessageReplacement?> RepeatAsync(
        ReceivedDelivery received, TypedEnvelope[] readings, CancellationToken cancellationToken)
    {
        IReadOnlyBasicProperties properties = received.Delivery.BasicProperties;
        ConsumedQueue queue = received.ConsumedQueue;
        int failedAttempts = properties.ReadNumber(HeaderNames.FailedAttempts);
        int forgiven = int.Min(properties.ReadNumber(HeaderNames.ForgivenAttempts), failedAttempts);
        HandlerProgress progress = new()
        {
            Succeeded = [.. properties.ReadText(HeaderNames.Succeeded)?.Split('\n') ?? []],
            Meant = [.. properties.ReadText(HeaderNames.Owed)?.Split('\n') ?? []],
        };
        for (bool isFirst = true; ; isFirst = false)
        {
            List<HandlerFailure> failures;
            await queue.EnterAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                if (isFirst && !received.MayBegin())
                    return new(Copy: null);
                failures = await invoker.TryAsync(received, readings, failedAttempts, progress, cancellationToken)
                    .ConfigureAwait(false);
            }
            finally
            {
                queue.Leave();
            }

            // The message is retried if that can help at least one of its handlers.
            if (failures.MinBy(each => each.End == AttemptOutcomeKind.PermanentFailure) is not { } failure)
                return null;

            TimeSpan? delay =
                queue.Attempts.Decide(failure.End, failure.Envelope.Id, failedAttempts - forgiven).RetryAfter;
            Log(received, failure, ++failedAttempts, delay);
            FailureHistory history =
                new(failedAttempts, failure.Reason, clock.GetUtcNow(), progress, FailureDetails.Write(failure.Cause));
            if (delay is not { } pause)
            {
                Exception[] causes = [.. failures.SelectMany(each => each.Causes)];
                return new(MessageCopy.Create(received, queues.FailedQueue, history), causes);
            }

            if (pause > TimeSpan.Zero)
                retries.Add(received, failure.Envelope, history, pause);
            if (!await WaitHereAsync(received, failure, pause, cancellationToken).ConfigureAwait(false))
                return new(MessageCopy.Create(received, queues.RetryQueue(pause), history));
            if (received.ChannelEnd.IsCompleted)
                return new(Copy: null);
        }
    }

    private void Log(ReceivedDelivery received, HandlerFailure failure, int failedAttempts, TimeSpan? delay)
    {
        string name = failure.Envelope.Name;
        Guid id = failure.Envelope.Id;
        using IDisposable? scope = WorkLogScope
            .OfDelivery(id, name, $"queue {received.Queue}", failedAttempts, failure.Envelope.Headers).Begin(logger);
        Exception? thrown = failure.WasThrown ? failure.Cause : null;
        if (delay is { } pause)
            RabbitMqLog.Failed(logger, thrown, name, id, failure.Reason, failedAttempts, pause);
        else
            RabbitMqLog.GivenUp(logger, thrown, name, id, failure.Reason, queues.FailedQueue);
    }

    /// <summary>Waits in this process, if the message can or must do that.</summary>
    /// <returns>False if the message has to wait in another queue.</returns>
    private async Task<bool> WaitHereAsync(
        ReceivedDelivery received, HandlerFailure failure, TimeSpan pause, CancellationToken cancellationToken)
    {
        if (pause == TimeSpan.Zero && !failure.IsUnknown
            && clock.GetElapsedTime(received.Time) < received.ConsumedQueue.Prefetch.MaxWait)
        {
            return true;
        }

        // If the message waited in another queue, the later ones with its key would overtake it.
        if (!_options.KeepsOrder || received.Key is null)
            return false;

        retries.CountWaitingHere(1);
        await Task.WhenAny(received.ChannelEnd, Task.Delay(pause, clock, cancellationToken)).ConfigureAwait(false);
        retries.CountWaitingHere(-1);
        return true;
    }
}

/// <summary>What replaces a message that could not be handled.</summary>
/// <param name="Copy">The copy for another queue of the service; null if the broker gets the message back.</param>
/// <param name="FinalCauses">What the handlers have thrown; null unless the message is dead-lettered.</param>
internal sealed record FailedMessageReplacement(Publication? Copy, IReadOnlyList<Exception>? FinalCauses = null);
