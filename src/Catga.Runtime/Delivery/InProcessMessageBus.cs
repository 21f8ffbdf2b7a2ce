using System.Diagnostics;
using Catga.Cluster;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Telemetry;

namespace Catga.Delivery;

/// <summary>A bus that delivers messages to the notification handlers of this process only.</summary>
/// <remarks>
/// The trace of a delivery continues that of the code that caused the message. Publishing completes when all handlers
/// have run, and fails when one of them fails. There is no queue: the publisher must publish a failed message again,
/// and then the handlers run that have not succeeded.
/// </remarks>
internal sealed class InProcessMessageBus(
    MessageReader reader,
    IMessageRegistry registry,
    EventTargetResolver targets,
    EventDeliveryDispatcher deliveries,
    ContextHeaders headers,
    CommandScope commands,
    WorkLogger<InProcessMessageBus> logger) : IMessageBus, IDeliversInProcess
{
    /// <summary>Whether other nodes can get the same messages, and run their own handlers for them.</summary>
    internal bool IsForEachNode { get; set; }

    public ValueTask<IDisposable?> EnterAsync(MessageEnvelope envelope, CancellationToken cancellationToken) =>
        deliveries.EnterAsync(CommandContext.OutboxOrigin, envelope.Name, targets.Of(envelope.Name), cancellationToken);

    public async ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
    {
        using Activity? activity = MessageTrace.Start(envelope, "catga");
        int attempt = ((envelope as OutboxMessage)?.Attempts ?? 0) + 1;
        using IDisposable? scope = WorkLogScope
            .OfDelivery(envelope.Id, envelope.Name, CommandContext.OutboxOrigin, attempt, envelope.Headers)
            .Begin(logger);
        try
        {
            INotification notification =
                await ReadAsync(envelope, cancellationToken).ConfigureAwait(false) as INotification
                ?? throw new UndeliverableMessageException(
                    envelope,
                    "It is a request, but this bus delivers only notifications. "
                    + "Send the request with IMediator.");
            EventTarget[] own = notification is UnreadMessage ? [] : targets.Of(notification.GetType(), IsForEachNode);
            _ = await deliveries.DeliverAsync(Describe(envelope, notification), own, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            MessageTrace.Fail(activity, failure);
            throw;
        }

        MessagingLog.Delivered(logger, envelope.Name, envelope.Id);
    }

    private async ValueTask<object> ReadAsync(MessageEnvelope envelope, CancellationToken cancellationToken)
    {
        const string Origin = CommandContext.OutboxOrigin;
        if (envelope is not OutboxMessage || IsForEachNode)
            return reader.Read(envelope, isOwn: IsForEachNode);
        return !registry.TryGetType(envelope.Name, out _)
            && await deliveries.IsForOthersAsync(envelope, Origin, cancellationToken).ConfigureAwait(false)
                ? new UnreadMessage()
                : await deliveries.ReadOrLeaveAsync(envelope, Origin, () => reader.Read(envelope), cancellationToken)
                    .ConfigureAwait(false);
    }

    private ArrivedEvent Describe(MessageEnvelope envelope, INotification notification)
    {
        var stored = envelope as OutboxMessage;
        MessageDelivery delivery = new()
        {
            Origin = CommandContext.OutboxOrigin,
            IsFirst = stored is { IsFirst: true } && !IsForEachNode,
            FailedAttempts = stored?.Attempts ?? 0,
            Timeout = Timeout.InfiniteTimeSpan,
        };

        // The headers of a message from another node arrive with the command that carries it.
        Dictionary<string, string> chosen = headers.Choose(envelope);
        bool isCarried = IsForEachNode && stored is null;
        return new(envelope, delivery, isCarried ? MessageHeaders.Join(chosen, commands.Headers) : chosen, notification)
        {
            MayBeRepeat = stored is not { Attempts: 0 } || stored.Headers.ContainsKey(MessageHeaders.Replayed),
            OutlivesProcess = stored is not null && !IsForEachNode,
        };
    }
}
