using Catga.Messaging;
using Catga.RabbitMQ.Formats;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Copies a message to another queue of the service, with what is known about its failures.</summary>
internal static class MessageCopy
{
    // All headers of a message together must fit into 128 KiB.
    private const int MaxErrorLength = 4_000;

    /// <summary>Creates the copy for the queue of a delay, or for the queue of failed messages.</summary>
    internal static Publication Create(ReceivedDelivery received, string queue, FailureHistory history)
    {
        Publication copy = CreateForOwnQueue(received);
        IDictionary<string, object?> headers = copy.Properties.Headers!;
        headers.Remove(HeaderNames.Crashes);
        headers[HeaderNames.FailedAttempts] = history.FailedAttempts;
        headers[HeaderNames.Error] = history.Error[..int.Min(history.Error.Length, MaxErrorLength)];
        headers.Remove(HeaderNames.ErrorDetails);
        if (history.Details.Length > 0 && HeaderSizeLimit.HasRoomForDetails(headers))
            headers[HeaderNames.ErrorDetails] = history.Details;
        headers[HeaderNames.FailedAt] = $"{history.FailedAt:O}";
        if (history.Progress.Succeeded.Count > 0)
            headers[HeaderNames.Succeeded] = string.Join('\n', history.Progress.Succeeded);
        if (history.Progress.Meant.Count > 0)
            headers[HeaderNames.Owed] = string.Join('\n', history.Progress.Owed);
        return copy with { RoutingKey = queue };
    }

    /// <summary>Creates the copy for the queue that first received the message.</summary>
    internal static Publication CreateForOwnQueue(ReceivedDelivery received)
    {
        BasicDeliverEventArgs delivery = received.Delivery;
        BasicProperties properties = Copy(delivery.BasicProperties, delivery.RoutingKey, delivery.Exchange);
        properties.Headers![HeaderNames.Queue] = received.Queue;
        return new("", received.Queue, properties, delivery.Body);
    }

    /// <summary>Creates the copy for the end of the same queue, after crashes have requeued the message.</summary>
    internal static Publication CreateAfterCrash(ReceivedDelivery received)
    {
        Publication copy = CreateForOwnQueue(received);
        if (received.Verdict == CrashVerdict.Blamed)
            copy.Properties.Headers![HeaderNames.Crashes] = copy.Properties.ReadNumber(HeaderNames.Crashes) + 1;
        return copy with { RoutingKey = received.ConsumedQueue.Queue };
    }

    /// <summary>Copies a message to the queue of failed messages. The broker counts deliveries from zero.</summary>
    internal static Publication CreateFresh(
        IReadOnlyBasicProperties failed, string routingKey, ReadOnlyMemory<byte> body, QueueTopology queues)
    {
        BasicProperties properties = Copy(failed, routingKey);

        // Listing the message should not change what other tools see in the message.
        foreach ((string name, object? value) in failed.Headers ?? new Dictionary<string, object?>())
        {
            if (HeaderNames.IsOfBroker(name)
                && name is not (HeaderNames.Deliveries or HeaderNames.GivenUp or "CC" or "BCC"))
            {
                properties.Headers![name] = value;
            }
        }

        HeaderSizeLimit.Apply(properties.Headers!);
        return new("", queues.FailedQueue, properties, body);
    }

    /// <summary>Redirects a copy that its target queue has rejected to the service's queue.</summary>
    internal static Publication CreateDetour(Publication refused, QueueTopology queues)
    {
        BasicProperties properties = Copy(refused.Properties, refused.RoutingKey);
        if (refused.RoutingKey == queues.FailedQueue)
            properties.Headers![HeaderNames.GivenUp] = true;
        return new("", queues.Queue, properties, refused.Body);
    }

    /// <summary>Creates the copy that replays a failed message, with a full set of attempts.</summary>
    internal static Publication CreateReplay(BasicGetResult failed, string queue)
    {
        BasicProperties properties = Copy(failed.BasicProperties, failed.RoutingKey);
        properties.Headers![HeaderNames.ForgivenAttempts] =
            failed.BasicProperties.ReadNumber(HeaderNames.FailedAttempts);
        return new("", queue, properties, failed.Body);
    }

    // The broker drops a message if its own headers indicate a dead-letter cycle. "CC" would send the copy to other
    // queues too, and the broker rejects the ID of another user.
    private static BasicProperties Copy(IReadOnlyBasicProperties original, string routingKey, string exchange = "")
    {
        BasicProperties copy = new(original)
        {
            DeliveryMode = DeliveryModes.Persistent,
            Headers = (original.Headers ?? new Dictionary<string, object?>())
                .Where(header => !HeaderNames.IsOfBroker(header.Key) && header.Key != HeaderNames.First)
                .ToDictionary(StringComparer.Ordinal),
        };
        HeaderSizeLimit.Apply(copy.Headers);
        copy.Headers[HeaderNames.RoutingKey] = original.FindRoutingKey(routingKey, exchange);
        copy.Headers[HeaderNames.Exchange] = original.FindExchange(exchange);
        if (original.FindFirstQueue() is { } queue)
            copy.Headers[HeaderNames.Queue] = queue;
        copy.ClearExpiration();
        copy.ClearUserId();
        return copy;
    }
}

/// <summary>The failure history that a copy carries.</summary>
/// <param name="FailedAttempts">How many have failed.</param>
/// <param name="Error">Why the last one has failed.</param>
/// <param name="FailedAt">When it has failed.</param>
/// <param name="Progress">Which handlers need not run again, and which have to.</param>
/// <param name="Details">The text of the <see cref="FailureDetails"/>.</param>
internal sealed record FailureHistory(
    int FailedAttempts, string Error, DateTimeOffset FailedAt, HandlerProgress Progress, string Details = "");
