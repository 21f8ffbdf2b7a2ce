using System.Globalization;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Formats;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The queues of the service: one for its messages, one for each delay, and one for failed messages.</summary>
/// <remarks>
/// All of them are quorum queues, so that a node of the broker can fail. A message awaiting a retry is held in the
/// queue for its delay, which returns it when the delay expires, even after a broker restart.
/// </remarks>
internal sealed class QueueTopology(
    IOptions<RabbitMqOptions> options, IMessageFormat format, SiblingApplicationBindings siblings,
    IHostEnvironment application)
{
    // A message that crashes the process each time would otherwise be redelivered forever.
    private const int MaxDeliveries = 20;

    private readonly RabbitMqOptions _options = options.Value;

    /// <summary>The queue of the service. The name is final once there is a connection.</summary>
    internal string Queue { get; set; } = options.Value.Queue ?? application.ApplicationName;

    internal string FailedQueue => $"{Queue}{format.FailedQueueSuffix}";

    /// <summary>The delays that have a queue.</summary>
    internal IEnumerable<TimeSpan> Delays => _options.Queues.Values.SelectMany(queue => queue.RetryDelays ?? [])
        .Union(_options.RetryDelays)
        .Where(delay => delay > TimeSpan.Zero);

    /// <summary>The queue in which a message waits for its next attempt.</summary>
    internal string RetryQueue(TimeSpan delay) => delay == TimeSpan.Zero
        ? Queue
        : string.Create(CultureInfo.InvariantCulture, $"{Queue}.retry.{(long)delay.TotalMilliseconds / 1000m:0.###}s");

    /// <summary>The queue that is bound to a message.</summary>
    internal string QueueOf(IncomingMessage message) => message.Queue ?? Queue;

    /// <summary>The queues from which the service reads. Failed messages return to the first one.</summary>
    internal IEnumerable<string> FindQueues(IEnumerable<IncomingMessage> messages) =>
        messages.Select(QueueOf).Prepend(Queue).Distinct();

    /// <summary>Declares the queues. If they are declared elsewhere, only checks that they exist.</summary>
    internal async Task DeclareAsync(
        BrokerSession session,
        IChannel channel,
        IReadOnlyCollection<IncomingMessage> messages,
        CancellationToken cancellationToken)
    {
        await DeclareAsync(session, channel, FailedQueue, [], cancellationToken).ConfigureAwait(false);
        foreach (string queue in FindQueues(messages))
        {
            bool isKnownByName = messages.Any(message => message.Queue == queue);
            await DeclareAsync(session, channel, queue, CreateArguments(isKnownByName), cancellationToken)
                .ConfigureAwait(false);
            if (!_options.DeclaresTopology)
                continue;
            await format.BindAsync(
                channel, queue, [.. messages.Where(message => QueueOf(message) == queue)], cancellationToken)
                .ConfigureAwait(false);
        }

        if (_options.DeclaresTopology)
            await UnbindMovedAsync(channel, messages, cancellationToken).ConfigureAwait(false);

        foreach (TimeSpan delay in Delays)
        {
            await DeclareAsync(
                session,
                channel,
                RetryQueue(delay),
                new()
                {
                    [Headers.XMessageTTL] = (long)delay.TotalMilliseconds, [Headers.XDeadLetterRoutingKey] = Queue,
                },
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Declares the exchanges and the bindings again, unless they are declared elsewhere.</summary>
    internal async Task BindAgainAsync(
        IChannel channel, IReadOnlyCollection<IncomingMessage> messages, CancellationToken cancellationToken)
    {
        if (!_options.DeclaresTopology)
            return;

        await format.DeclareExchangesAsync(channel, cancellationToken).ConfigureAwait(false);
        foreach (IGrouping<string, IncomingMessage> queue in messages.GroupBy(QueueOf, StringComparer.Ordinal))
            await format.BindAsync(channel, queue.Key, [.. queue], cancellationToken).ConfigureAwait(false);
    }

    // If all handlers of a message have moved to other queues, the queue of the service would get it too.
    private async Task UnbindMovedAsync(
        IChannel channel, IReadOnlyCollection<IncomingMessage> messages, CancellationToken cancellationToken)
    {
        IncomingMessage[] own = [.. messages.Where(message => QueueOf(message) == Queue)];
        IncomingMessage[] moved = [.. messages.ExceptBy(own.Select(message => message.Name), message => message.Name)];
        foreach (IncomingMessage message in moved)
        {
            // Several types can share a binding if the application chooses their exchanges or their keys.
            if (_options.FindRouting(message.Type) is not ({ Exchange: not null } or { BindingKeys: not null })
                && await siblings.FindMessageAsync(Queue, format.NamesOf(message), cancellationToken)
                    .ConfigureAwait(false) is null)
            {
                await format.UnbindAsync(channel, Queue, message, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private Dictionary<string, object?>? CreateArguments(bool isKnownByName)
    {
        // A service with MassTransit that sends to a queue by its name declares it too, without arguments.
        if (_options is { UsesMassTransit: true, KeepsOrder: false } && isKnownByName)
            return null;

        Dictionary<string, object?> arguments = new()
        {
            ["x-delivery-limit"] = MaxDeliveries, [Headers.XDeadLetterRoutingKey] = FailedQueue,
        };
        if (_options.KeepsOrder)
            arguments[Headers.XSingleActiveConsumer] = true;
        return arguments;
    }

    private async Task DeclareAsync(
        BrokerSession session,
        IChannel channel,
        string queue,
        Dictionary<string, object?>? arguments,
        CancellationToken cancellationToken)
    {
        if (!_options.DeclaresTopology)
        {
            await channel.QueueDeclarePassiveAsync(queue, cancellationToken).ConfigureAwait(false);
            return;
        }

        // A service that used MassTransit before keeps its queues, so that no message is lost or handled twice. But a
        // queue that does not keep the order must be rejected.
        if (_options.UsesMassTransit
            && arguments?.ContainsKey(Headers.XSingleActiveConsumer) != true
            && await session.HasQueueAsync(queue, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        if (arguments is not null)
            arguments[Headers.XQueueType] = "quorum";
        if (arguments?.ContainsKey(Headers.XDeadLetterRoutingKey) == true)
        {
            // With the default strategy, the broker may lose a message on its way to the next queue.
            arguments[Headers.XDeadLetterExchange] = "";
            arguments["x-dead-letter-strategy"] = "at-least-once";
            arguments[Headers.XOverflow] = "reject-publish";
        }

        await channel.QueueDeclareAsync(
            queue, durable: true, exclusive: false, autoDelete: false, arguments, cancellationToken: cancellationToken)
            .ConfigureAwait(false);
    }
}
