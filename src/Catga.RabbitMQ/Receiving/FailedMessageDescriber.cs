using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Catga.Messaging;
using Catga.RabbitMQ.Formats;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Describes a failed message for operators.</summary>
internal sealed class FailedMessageDescriber(
    IMessageFormat format, IMessageReceiver receiver, QueueTopology queues, ConsumedQueueRegistry consumed)
{
    internal FailedDelivery Read(BasicGetResult taken)
    {
        IReadOnlyBasicProperties properties = taken.BasicProperties;
        string? failedAt =
            properties.ReadText(HeaderNames.FailedAt) ?? properties.ReadText(HeaderNames.MassTransitFailedAt);
        string queue = properties.FindFirstQueue() ?? queues.Queue;
        MessageEnvelope envelope = ReadEnvelope(taken, queue);
        string origin = $"{envelope.Id} {queue} {envelope.Name} {properties.AppId} ";
        return new(envelope)
        {
            Queue = queue,
            FailureId = IdOf([.. Encoding.UTF8.GetBytes(origin), .. envelope.Payload.Span]),
            Sender = properties.AppId,
            Attempts = properties.ReadNumber(HeaderNames.FailedAttempts),
            LastError = properties.ReadText(HeaderNames.Error)
                ?? properties.ReadText(HeaderNames.MassTransitError)
                ?? "The broker has dead-lettered this message. It may be a poison message that crashes the service.",
            Details = FailureDetails.Read(properties.ReadText(HeaderNames.ErrorDetails)),
            FailedAt = DateTimeOffset.TryParse(
                failedAt, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
                ? time
                : null,
        };
    }

    private static Guid IdOf(byte[] content) => new(SHA256.HashData(content).AsSpan(0, 16));

    private MessageEnvelope ReadEnvelope(BasicGetResult taken, string queue)
    {
        byte[] content = taken.Body.ToArray();
        try
        {
            return format.Read(
                new(
                    consumerTag: "",
                    taken.DeliveryTag,
                    taken.Redelivered,
                    taken.Exchange,
                    taken.RoutingKey,
                    taken.BasicProperties,
                    content),
                receiver.Messages,
                consumed.Find(queue)?.Messages ?? [])[0];
        }
        catch (FormatException)
        {
            // The message failed because it is unreadable. The operator sees its raw content.
            return new()
            {
                Id = IdOf(content),
                Name = taken.BasicProperties.Type ?? taken.BasicProperties.FindRoutingKey(taken.RoutingKey),
                Payload = content,
            };
        }
    }
}
