using Catga.Background;
using Catga.Messaging;
using Catga.RabbitMQ.Formats;
using Catga.Redelivery;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Makes one attempt to dispatch a message to the handlers of its queue.</summary>
internal sealed class HandlerInvoker(
    IMessageReceiver receiver,
    IMessageFormat format,
    ConsumedQueueRegistry consumed,
    QueueTopology queues,
    SiblingApplicationBindings siblings,
    SharedServiceNameResolver names,
    IOptions<RabbitMqOptions> options,
    TimeProvider clock)
{
    /// <summary>Reads a message once for each of its types that has handlers in its queue.</summary>
    /// <exception cref="FormatException">The message cannot be read.</exception>
    internal TypedEnvelope[] Read(ReceivedDelivery received)
    {
        IReadOnlyCollection<IncomingMessage> ofQueue = consumed.Find(received.Queue)?.Messages ?? [];
        MessageEnvelope[] all = format.Read(received.Delivery, receiver.Messages, ofQueue);
        TypedEnvelope[] found =
            [.. from each in all from entry in ofQueue where entry.Name == each.Name
                select new TypedEnvelope(each, entry)];

        // The handlers of a base class get a derived event anyway.
        if (found.Length > 0)
            return Array.FindAll(found, each => !Array.Exists(found, other => IsDerived(other.Entry!, each.Entry!)));

        // A fanout exchange gives each queue a copy. Otherwise, the message was queued here before its handlers moved
        // to other queues.
        bool isCopy = options.Value is { UsesMassTransit: false, ExchangeType: ExchangeType.Fanout }
            && received.Delivery.Exchange == options.Value.Exchange
            && receiver.Messages.Any(message => message.Name == all[0].Name);
        return isCopy ? [] : [.. all.Select(each => new TypedEnvelope(each, Entry: null))];
    }

    /// <summary>Makes one attempt. The caller holds a concurrency slot.</summary>
    /// <param name="received">The message.</param>
    /// <param name="readings">What <see cref="Read"/> has returned.</param>
    /// <param name="failedAttempts">How many attempts have failed.</param>
    /// <param name="progress">What the handlers have done. The attempt adds to it.</param>
    /// <param name="cancellationToken">Cancelled when the service stops.</param>
    /// <returns>The failures; none if the message is handled.</returns>
    internal async Task<List<HandlerFailure>> TryAsync(
        ReceivedDelivery received,
        TypedEnvelope[] readings,
        int failedAttempts,
        HandlerProgress progress,
        CancellationToken cancellationToken)
    {
        IReadOnlyBasicProperties properties = received.Delivery.BasicProperties;
        List<HandlerFailure> failures = [];
        foreach ((MessageEnvelope envelope, IncomingMessage? entry) in readings)
        {
            MessageDelivery delivery = new()
            {
                Origin = $"queue {received.Queue}",
                Entry = entry,
                Progress = progress,
                Sender = properties.AppId,
                HasOwnSender = properties.AppId == names.Sender,
                System = "rabbitmq",
                IsFirst = entry is not null && !received.Delivery.Redelivered
                    && properties.ReadText(HeaderNames.First) is not null,
                FailedAttempts = failedAttempts,
                Timeout = received.ConsumedQueue.Prefetch.TimeoutAfter(clock.GetElapsedTime(received.Time)),
            };
            try
            {
                RequireQueue(received, envelope);
                MessageEnvelope named = envelope;
                if (entry is null
                    && await FindOfOthersAsync(received, envelope, cancellationToken).ConfigureAwait(false)
                        is { } other)
                {
                    (named, delivery) = (envelope with { Name = other.Name }, delivery with { Entry = other });
                }

                if ((await receiver.ReceiveAsync(named, delivery, cancellationToken).ConfigureAwait(false)).Error
                    is { } error)
                {
                    failures.Add(new(envelope, new CatgaException(error), WasThrown: false));
                }
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                failures.Add(new(envelope, failure, WasThrown: true));
            }
        }

        return failures;
    }

    private static bool IsDerived(IncomingMessage message, IncomingMessage from) =>
        message.Type != from.Type && message.Type.IsAssignableTo(from.Type)
        && from.Type.IsAssignableTo(typeof(INotification));

    // The message may be meant for another application. This application's handlers then get it from their own queues.
    private async Task<IncomingMessage?> FindOfOthersAsync(
        ReceivedDelivery received, MessageEnvelope envelope, CancellationToken cancellationToken)
    {
        string? name = await siblings
            .FindMessageAsync(received.Queue, format.NamesOf(received.Delivery), cancellationToken)
            .ConfigureAwait(false);
        Type type = receiver.Messages.FirstOrDefault(message => message.Name == envelope.Name)?.Type ?? typeof(object);
        return name is null ? null : new(name, type) { Queue = received.Queue == queues.Queue ? null : received.Queue };
    }

    // When an operator replays the message, it is meant for the current handlers.
    private void RequireQueue(ReceivedDelivery received, MessageEnvelope envelope)
    {
        if (consumed.Find(received.Queue) is null
            && received.Delivery.BasicProperties.ReadText(HeaderNames.ForgivenAttempts) is null)
        {
            throw new UndeliverableMessageException(
                envelope,
                $"The message came from the queue '{received.Queue}', which this replica does not read. If you resend "
                + "it, it goes to all handlers for its type.")
            {
                IsUnknown = true,
            };
        }
    }
}

/// <summary>A message, read as one of its types.</summary>
/// <param name="Envelope">The message.</param>
/// <param name="Entry">The type and the queue; null for the handlers of all queues.</param>
internal sealed record TypedEnvelope(MessageEnvelope Envelope, IncomingMessage? Entry);

/// <summary>Why an attempt has failed.</summary>
/// <param name="Envelope">The message.</param>
/// <param name="Cause">The exception, or one that contains the error.</param>
/// <param name="WasThrown">Whether there was an exception in this process.</param>
internal sealed record HandlerFailure(MessageEnvelope Envelope, Exception Cause, bool WasThrown)
{
    /// <summary>Whether only another replica, which may run a newer version, can handle the message.</summary>
    internal bool IsUnknown => Cause is UndeliverableMessageException { IsUnknown: true };

    /// <summary>Whether a retry can succeed.</summary>
    internal AttemptOutcomeKind End =>
        Cause is UndeliverableMessageException { IsUnknown: false } || RedeliveryPolicy.Broker.IsFinal(Cause)
            ? AttemptOutcomeKind.PermanentFailure
            : AttemptOutcomeKind.Failed;

    internal string Reason => Cause is CatgaException { Error: { Code: not CatgaErrorCodes.HandlerFailed } error }
        && !WasThrown
            ? error.ToString()
            : Failures.Describe(Cause);

    /// <summary>What each handler has thrown.</summary>
    internal IEnumerable<Exception> Causes =>
        Cause is AggregateException several ? several.Flatten().InnerExceptions : [Cause];
}
