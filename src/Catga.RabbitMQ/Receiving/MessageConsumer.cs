using System.Collections.Concurrent;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Formats;
using Microsoft.Extensions.Logging;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Takes messages from the queues, and acknowledges each once it is handled or stored elsewhere.</summary>
internal sealed class MessageConsumer(
    IMessageReceiver receiver,
    RetryingMessageProcessor processor,
    FailedMessageMover mover,
    QueueTopology queues,
    ConsumedQueueRegistry consumed,
    PoisonMessageDetector poisonDetector,
    SharedServiceNameResolver resolver,
    TimeProvider clock,
    ILogger<MessageConsumer> logger) : IBrokerSessionParticipant
{
    private static readonly TimeSpan BindingInterval = TimeSpan.FromSeconds(30);

    // Deliveries must be taken one by one, or messages with the same key could change their order.
    private static readonly CreateChannelOptions SerialDispatch = new(
        publisherConfirmationsEnabled: false,
        publisherConfirmationTrackingEnabled: false,
        consumerDispatchConcurrency: 1);

    private readonly ConcurrentDictionary<Task, bool> _moves = [];
    private readonly ConcurrentDictionary<ConsumedQueue, Subscription> _subscriptions = [];
    private readonly ConcurrentDictionary<BasicDeliverEventArgs, Func<Task>> _crashResets = [];
    private volatile bool _isStopping;

    public async Task StartAsync(BrokerSession session, CancellationToken cancellationToken)
    {
        await resolver.AgreeAsync(session, cancellationToken).ConfigureAwait(false);
        if (receiver.Messages.Count == 0)
            return;

        IConnection connection = await session.OpenForReceivingAsync(cancellationToken).ConfigureAwait(false);
        await session.UseChannelAsync(
            channel => queues.DeclareAsync(session, channel, receiver.Messages, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        foreach (ConsumedQueue queue in consumed.All)
        {
            IChannel channel =
                await connection.CreateChannelAsync(SerialDispatch, cancellationToken).ConfigureAwait(false);
            Subscription first = await SubscribeAsync(session, channel, queue, cancellationToken).ConfigureAwait(false);
            _ = RenewAsync(session, connection, queue, first, cancellationToken);
        }

        _ = BindAgainAsync(session, connection, cancellationToken);
    }

    public Task DrainAsync()
    {
        _isStopping = true;
        Subscription[] all = [.. _subscriptions.Values];
        foreach (Subscription each in all)
            each.Retire(TimeSpan.Zero);
        return Task.WhenAll(all.Select(each => Task.WhenAny(each.Idle, each.Ended)));
    }

    public async Task FlushAsync()
    {
        await Task.WhenAll(_moves.Keys).ConfigureAwait(false);
        foreach (BasicDeliverEventArgs delivery in _crashResets.Keys)
        {
            if (_crashResets.TryRemove(delivery, out Func<Task>? reset))
                await reset().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(_subscriptions.Values.Select(each => each.FlushAsync())).ConfigureAwait(false);
    }

    public Task CompleteAsync() => Task.WhenAll(consumed.All.Select(queue => queue.CompleteAsync()));

    private async Task<Subscription> SubscribeAsync(
        BrokerSession session, IChannel channel, ConsumedQueue queue, CancellationToken cancellationToken)
    {
        Subscription subscription = _subscriptions[queue] = new(
            session, channel, queue, (own, delivery) => Receive(session, own, queue, delivery, cancellationToken));
        await subscription.ConsumeAsync(queue.Prefetch.Prefetch, cancellationToken).ConfigureAwait(false);
        return subscription;
    }

    // The broker does not report a lost binding, for example when its exchange is deleted. An alarm does not block this
    // connection.
    private async Task BindAgainAsync(
        BrokerSession session, IConnection connection, CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(BindingInterval, clock);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false)
                && !session.Ended.IsCompleted)
            {
                IChannel channel = await connection.CreateChannelAsync(null, cancellationToken).ConfigureAwait(false);
                await using (channel.ConfigureAwait(false))
                    await queues.BindAgainAsync(channel, receiver.Messages, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            session.End(failure);
        }
    }

    /// <summary>Replaces each subscription that has retired, until the session ends.</summary>
    private async Task RenewAsync(
        BrokerSession session,
        IConnection connection,
        ConsumedQueue queue,
        Subscription current,
        CancellationToken cancellationToken)
    {
        try
        {
            while (await Task.WhenAny(current.Retired, session.Ended).WaitAsync(cancellationToken)
                .ConfigureAwait(false) == current.Retired && !_isStopping)
            {
                RabbitMqLog.PrefetchChanged(logger, queue.Queue, queue.Prefetch.Prefetch);
                Task done = Task.WhenAny(current.Idle, session.Ended);
                await done.WaitAsync(await current.Retired.ConfigureAwait(false), clock, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
                IChannel channel =
                    await connection.CreateChannelAsync(SerialDispatch, cancellationToken).ConfigureAwait(false);
                await current.CloseAsync(channel).ConfigureAwait(false);
                current = await SubscribeAsync(session, channel, queue, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            session.End(failure);
        }
    }

    // A connection ends only when this method has returned, so it must not wait for the handler.
    private void Receive(
        BrokerSession session,
        Subscription subscription,
        ConsumedQueue source,
        BasicDeliverEventArgs delivery,
        CancellationToken cancellationToken)
    {
        if (!subscription.TryHold(delivery.Body.Length))
            return;

        // The content of the delivery is valid only until this method returns, so copy it.
        BasicDeliverEventArgs copy = new(
            delivery.ConsumerTag,
            delivery.DeliveryTag,
            delivery.Redelivered,
            delivery.Exchange,
            delivery.RoutingKey,
            delivery.BasicProperties,
            delivery.Body.ToArray(),
            cancellationToken);
        string queue =
            (source.Queue == queues.Queue ? delivery.BasicProperties.ReadText(HeaderNames.Queue) : null)
            ?? source.Queue;
        string? key = queue != source.Queue ? null
            : source.Limit == 1 ? ""
            : copy.BasicProperties.ReadText(HeaderNames.Key);
        ReceivedDelivery arrived = new(copy, source, key, clock.GetTimestamp(), subscription.Ended) { Queue = queue };
        if (HasCrashCount(copy))
            _crashResets[copy] = () => ResetCrashesAsync(session, subscription, arrived);
        poisonDetector.Schedule(arrived, judged => HandleAsync(session, subscription, judged, cancellationToken));
    }

    private static bool HasCrashCount(BasicDeliverEventArgs delivery) =>
        delivery.BasicProperties.ReadNumber(HeaderNames.Crashes) > 0;

    // The next process would mistake a graceful stop for a crash, so a rolling update could dead-letter a slow message.
    private static async Task ResetCrashesAsync(
        BrokerSession session, Subscription subscription, ReceivedDelivery arrived)
    {
        if (subscription.Ended.IsCompleted)
            return;

        Publication copy = MessageCopy.CreateAfterCrash(arrived);
        copy.Properties.Headers!.Remove(HeaderNames.Crashes);
        await session.PublishAsync(copy, requiresQueue: true, CancellationToken.None).ConfigureAwait(false);
        subscription.AcknowledgementBatcher.Add(arrived.Delivery.DeliveryTag, isRedelivered: true);
    }

    private async Task HandleAsync(
        BrokerSession session, Subscription subscription, ReceivedDelivery arrived, CancellationToken cancellationToken)
    {
        if (_isStopping || !subscription.TryBegin())
            return; // The broker delivers the message again.
        PrefetchLimiter prefetch = arrived.ConsumedQueue.Prefetch;
        TaskCompletionSource? move = null;
        try
        {
            FailedMessageReplacement? replacement = await processor
                .HandleAsync(arrived with { MayBegin = MayBegin }, cancellationToken).ConfigureAwait(false);
            if (replacement is { Copy: null })
                return;
            if (HasCrashCount(arrived.Delivery) && !_crashResets.TryRemove(arrived.Delivery, out _))
                return; // The message was already replaced during shutdown.
            if (replacement is { Copy: { } copy })
            {
                // Shutdown waits for a move that has begun. Otherwise, the message would be in both queues.
                move = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _moves[move.Task] = true;
                cancellationToken.ThrowIfCancellationRequested();
                await mover.MoveAsync(session, copy, cancellationToken).ConfigureAwait(false);
                await processor.ReportAsync(session, arrived, replacement).ConfigureAwait(false);
            }

            int bytes = subscription.Acknowledge(arrived.Delivery);
            if (arrived.Verdict != CrashVerdict.None)
                await subscription.ConfirmAcknowledgementsAsync().ConfigureAwait(false);
            if (prefetch.Complete(clock.GetElapsedTime(arrived.Time), arrived.Delivery.Redelivered, bytes))
                subscription.Retire(prefetch.MaxHoldTime);
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            // The service is stopping and still needs the session. The broker redelivers the message afterward.
        }
        catch (Exception failure)
        {
            // The broker delivers the message again when the connection has ended.
            subscription.Fail(failure);
        }
        finally
        {
            subscription.End();
            if (move is not null && _moves.TryRemove(move.Task, out _))
                move.SetResult();
        }

        bool MayBegin()
        {
            TimeSpan age = clock.GetElapsedTime(arrived.Time);
            if (prefetch.IsLate(age))
            {
                subscription.Retire(
                    TimeSpan.FromTicks(long.Max((prefetch.MaxHoldTime - age).Ticks, 0)),
                    () => prefetch.Reduce(arrived.ConsumedQueue.RunningCount));
            }

            return subscription.IsOpen;
        }
    }
}
