using Catga.Messaging;
using Catga.RabbitMQ.Connecting;
using Catga.RabbitMQ.Formats;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Has a message handled, and decides what happens after a failure.</summary>
internal sealed class MessageHandling(
    IMessageReceiver receiver,
    IMessageFormat format,
    QueueTopology queues,
    IOptions<RabbitMqOptions> options,
    TimeProvider clock,
    ILogger<MessageHandling> logger) : IDisposable
{
    // The broker waits for 30 minutes.
    private static readonly TimeSpan LongestStay = TimeSpan.FromMinutes(28);

    private readonly RabbitMqOptions _options = options.Value;
    private readonly SemaphoreSlim _places = new(options.Value.MaxParallelMessages);

    /// <summary>Makes attempts until the message is handled, or has to wait in another queue.</summary>
    /// <returns>What replaces the message; null when it is handled.</returns>
    internal async Task<Replacement?> HandleAsync(Arrival arrival, CancellationToken cancellationToken)
    {
        BasicDeliverEventArgs delivery = arrival.Delivery;
        if (delivery.BasicProperties.ReadText(HeaderNames.GivenUp) is not null)
            return new(MessageCopy.CreateFresh(delivery.BasicProperties, delivery.RoutingKey, delivery.Body, queues));

        MessageEnvelope[] envelopes;
        try
        {
            envelopes = Read(arrival);
        }
        catch (FormatException failure)
        {
            RabbitMqLog.Unreadable(logger, queues.Queue, failure.Message);
            return new(CreateCopy(queues.FailedQueue, failedAttempts: 0, failure.Message));
        }

        int failedAttempts = delivery.BasicProperties.ReadNumber(HeaderNames.FailedAttempts);
        int forgiven = int.Min(delivery.BasicProperties.ReadNumber(HeaderNames.ForgivenAttempts), failedAttempts);
        while (true)
        {
            Failure?[] outcomes = await Task.WhenAll(
                envelopes.Select(each => TryAsync(each, delivery, failedAttempts, cancellationToken)))
                .ConfigureAwait(false);

            // The message gets another attempt if that can help one of its handlers.
            if (outcomes.OfType<Failure>().MinBy(each => each.IsFinal) is not { } failure)
                return null;

            MessageEnvelope envelope = failure.Envelope;
            failedAttempts++;
            int retry = failedAttempts - forgiven - 1;
            if (failure.IsFinal || retry >= _options.RetryDelays.Count)
            {
                RabbitMqLog.GivenUp(
                    logger, failure.Exception, envelope.Name, envelope.Id, failure.Reason, queues.FailedQueue);
                return new(CreateCopy(queues.FailedQueue, failedAttempts, failure.Reason), failure.Reason);
            }

            TimeSpan delay = _options.RetryDelays[retry];
            RabbitMqLog.Failed(
                logger, failure.Exception, envelope.Name, envelope.Id, failure.Reason, failedAttempts, delay);
            bool hasTime = clock.GetElapsedTime(arrival.Time) + _options.HandlerTimeout < LongestStay;
            if (delay == TimeSpan.Zero && hasTime)
                continue;
            if (!_options.KeepsOrder || arrival.Key is null)
                return new(CreateCopy(queues.RetryQueue(delay), failedAttempts, failure.Reason));

            // If the message waited in another queue, the later ones with its key would overtake it.
            await Task.WhenAny(arrival.ConnectionEnd, Task.Delay(delay, clock, cancellationToken))
                .ConfigureAwait(false);
            if (arrival.ConnectionEnd.IsCompleted)
                await arrival.ConnectionEnd.ConfigureAwait(false);
        }

        Publication CreateCopy(string queue, int failedAttempts, string error) =>
            MessageCopy.Create(arrival, queue, failedAttempts, error, clock.GetUtcNow());
    }

    /// <summary>Tells others that a message has failed for good, if they expect that and can be reached.</summary>
    internal async Task ReportFailureAsync(BrokerSession session, BasicDeliverEventArgs delivery, string error)
    {
        try
        {
            if (format.WriteFailure(delivery, error) is { } notice)
                await session.PublishApartAsync(notice).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The sender has chosen the address and the names, so they can be anything.
            RabbitMqLog.FailureNotReported(logger, queues.FailedQueue, failure.Message);
        }
    }

    /// <summary>Waits for the handlers that are running. No others begin.</summary>
    internal async Task CompleteAsync()
    {
        for (int place = 0; place < _options.MaxParallelMessages; place++)
            await _places.WaitAsync().ConfigureAwait(false);
    }

    public void Dispose() => _places.Dispose();

    /// <summary>
    /// Reads a message once for each of its types that has a handler. If these types have queues of their own, the
    /// message arrives in each of them, and each queue serves its types.
    /// </summary>
    private MessageEnvelope[] Read(Arrival arrival)
    {
        MessageEnvelope[] all = format.Read(arrival.Delivery, receiver.Messages);
        if (all.Length == 1)
            return all;

        MessageEnvelope[] ofQueue = Array.FindAll(all, envelope => receiver.Messages.Any(
            message => message.Name == envelope.Name && queues.QueueOf(message) == arrival.Queue));
        return ofQueue.Length > 0 ? ofQueue : all;
    }

    private async Task<Failure?> TryAsync(
        MessageEnvelope envelope,
        BasicDeliverEventArgs delivery,
        int failedAttempts,
        CancellationToken cancellationToken)
    {
        MessageDelivery description = new()
        {
            Origin = $"queue {queues.Queue}",
            Sender = delivery.BasicProperties.AppId,
            System = "rabbitmq",
            IsFirst = !delivery.Redelivered && delivery.BasicProperties.ReadText(HeaderNames.First) is not null,
            FailedAttempts = failedAttempts,
            Timeout = _options.HandlerTimeout,
        };
        await _places.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            CatgaResult<Unit> result = await receiver.ReceiveAsync(envelope, description, cancellationToken)
                .ConfigureAwait(false);
            return result.Error switch
            {
                null => null,
                { Code: CatgaErrorCodes.HandlerFailed } thrown => new(envelope, thrown.Message, Exception: null),
                { } error => new(envelope, error.ToString(), Exception: null),
            };
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            return new(envelope, Failures.Describe(failure), failure)
            {
                IsFinal = failure is UndeliverableMessageException,
            };
        }
        finally
        {
            _ = _places.Release();
        }
    }

    private sealed record Failure(MessageEnvelope Envelope, string Reason, Exception? Exception)
    {
        /// <summary>Whether another attempt cannot help.</summary>
        internal bool IsFinal { get; init; }
    }
}

/// <summary>What replaces a message that could not be handled.</summary>
/// <param name="Copy">The copy for another queue of the service.</param>
/// <param name="FinalError">Why the last attempt has failed; null if another one follows, or none was made.</param>
internal sealed record Replacement(Publication Copy, string? FinalError = null);
