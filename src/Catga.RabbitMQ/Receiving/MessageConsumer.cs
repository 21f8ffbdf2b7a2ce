using System.Collections.Concurrent;
using Catga.Messaging;
using Catga.RabbitMQ.Connecting;
using Catga.RabbitMQ.Formats;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>
/// Takes messages from the queue, and acknowledges each of them when it is handled or stored elsewhere.
/// </summary>
internal sealed class MessageConsumer(
    IMessageReceiver receiver,
    MessageHandling handling,
    MessageMoves moves,
    QueueTopology queues,
    IOptions<RabbitMqOptions> options,
    TimeProvider clock) : ISessionPart
{
    // A quorum queue refuses more.
    private const int MaxPrefetch = 2_000;

    // Deliveries must be taken one by one, or messages with the same key could change their order.
    private static readonly CreateChannelOptions InOrder = new(
        publisherConfirmationsEnabled: false,
        publisherConfirmationTrackingEnabled: false,
        consumerDispatchConcurrency: 1);

    private readonly RabbitMqOptions _options = options.Value;
    private readonly KeyOrder _order = new();
    private readonly ConcurrentDictionary<Task, bool> _moves = [];
    private Subscription? _subscription;

    public async Task StartAsync(BrokerSession session, CancellationToken cancellationToken)
    {
        if (receiver.Messages.Count == 0)
            return;

        IChannel channel = await session.OpenChannelAsync(InOrder, cancellationToken).ConfigureAwait(false);
        await queues.DeclareAsync(session, channel, receiver.Messages, cancellationToken).ConfigureAwait(false);
        await channel.BasicQosAsync(prefetchSize: 0, Prefetch(), global: false, cancellationToken)
            .ConfigureAwait(false);
        Acknowledgements acknowledgements =
            new(channel, batchSize: int.Min(2 * _options.MaxParallelMessages, Prefetch() / 2), session.End);
        _subscription = new(
            channel,
            acknowledgements,
            queues.FindQueues(receiver.Messages).ToDictionary(
                queue => queue, queue => CreateConsumer(session, channel, acknowledgements, queue, cancellationToken)));
        await _subscription.ConsumeAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task FlushAsync()
    {
        await Task.WhenAll(_moves.Keys).ConfigureAwait(false);
        await (_subscription?.FlushAsync() ?? Task.CompletedTask).ConfigureAwait(false);
    }

    public Task CompleteAsync() => handling.CompleteAsync();

    private AsyncEventingBasicConsumer CreateConsumer(
        BrokerSession session,
        IChannel channel,
        Acknowledgements acknowledgements,
        string queue,
        CancellationToken cancellationToken)
    {
        AsyncEventingBasicConsumer consumer = new(channel);
        consumer.ReceivedAsync += (_, delivery) =>
        {
            // The content of the delivery is valid only until this method returns.
            BasicDeliverEventArgs copy = new(
                delivery.ConsumerTag,
                delivery.DeliveryTag,
                delivery.Redelivered,
                delivery.Exchange,
                delivery.RoutingKey,
                delivery.BasicProperties,
                delivery.Body.ToArray(),
                cancellationToken);
            Arrival arrival = new(
                copy,
                delivery.BasicProperties.FindFirstQueue() ?? queue,
                KeyOf(delivery.BasicProperties),
                clock.GetTimestamp(),
                session.Ended);
            acknowledgements.Expect(delivery.DeliveryTag);

            // A connection ends only when this method has returned, so it must not wait for the handler.
            _ = _order.RunAsync(arrival.Key, () => HandleAsync(session, acknowledgements, arrival, cancellationToken));
            return Task.CompletedTask;
        };
        consumer.UnregisteredAsync += (_, _) =>
        {
            session.End(new IOException(
                $"The broker has stopped the deliveries from the queue '{queue}'. Somebody may have deleted it."));
            return Task.CompletedTask;
        };
        return consumer;
    }

    private string? KeyOf(IReadOnlyBasicProperties properties) =>
        _options.MaxParallelMessages == 1 ? "" : properties.ReadText(HeaderNames.Key);

    // The messages that wait behind a failed one with the same key must leave room for the others.
    private ushort Prefetch() =>
        (ushort)int.Min(_options.MaxParallelMessages * (_options.KeepsOrder ? 16 : 4), MaxPrefetch);

    private async Task HandleAsync(
        BrokerSession session, Acknowledgements acknowledgements, Arrival arrival, CancellationToken cancellationToken)
    {
        if (session.Ended.IsCompleted)
            return; // The broker delivers the message again.
        TaskCompletionSource? move = null;
        try
        {
            if (await handling.HandleAsync(arrival, cancellationToken).ConfigureAwait(false) is { } replacement)
            {
                // A stop waits for a move that has begun. Otherwise, the message would be in both queues.
                move = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _moves[move.Task] = true;
                cancellationToken.ThrowIfCancellationRequested();
                await moves.MoveAsync(session, replacement.Copy, cancellationToken).ConfigureAwait(false);
                if (replacement.FinalError is { } error)
                    await handling.ReportFailureAsync(session, arrival.Delivery, error).ConfigureAwait(false);
            }

            acknowledgements.Add(arrival.Delivery.DeliveryTag, arrival.Delivery.Redelivered);
        }
        catch (Exception failure)
        {
            // The broker delivers the message again when the connection has ended.
            session.End(failure);
        }

        if (move is not null && _moves.TryRemove(move.Task, out _))
            move.SetResult();
    }
}
