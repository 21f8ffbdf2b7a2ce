using Catga.RabbitMQ.Connections;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The channel on which one queue delivers its messages.</summary>
/// <remarks>A consumer cannot change its prefetch count, so a new subscription replaces the retired one.</remarks>
internal sealed class Subscription
{
    private const int MaxPolls = 100;
    private const int PollIntervalMilliseconds = 20;

    private static readonly TimeSpan TimeToSend = TimeSpan.FromMilliseconds(100);

    private readonly BrokerSession _session;
    private readonly IChannel _channel;
    private readonly ConsumedQueue _queue;
    private readonly AsyncEventingBasicConsumer _consumer;
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource<TimeSpan> _retired = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _runningCount;
    private long _heldBytes;

    /// <summary>
    /// Prepares a new channel. The session ends if the broker closes the channel. <paramref name="receive"/> gets each
    /// message, and must not wait for the handler.
    /// </summary>
    internal Subscription(
        BrokerSession session, IChannel channel, ConsumedQueue queue,
        Action<Subscription, BasicDeliverEventArgs> receive)
    {
        _session = session;
        _channel = channel;
        _queue = queue;
        Ended = Task.WhenAny(session.Ended, _closed.Task);
        AcknowledgementBatcher = new(channel, batchSize: int.Min(2 * queue.Limit, queue.Prefetch.Prefetch / 2), Fail);
        channel.ChannelShutdownAsync += ExplainAsync;
        _consumer = new(channel);
        _consumer.ReceivedAsync += (_, delivery) =>
        {
            AcknowledgementBatcher.Expect(delivery.DeliveryTag);
            receive(this, delivery);
            return Task.CompletedTask;
        };
        _consumer.UnregisteredAsync += (_, _) =>
        {
            Fail(new IOException(
                $"The broker stopped delivering from the queue '{queue.Queue}'. Either the queue was deleted, or a "
                + "message was not acknowledged within Catga:RabbitMq:AcknowledgementTimeout."));
            return Task.CompletedTask;
        };
    }

    internal AcknowledgementBatcher AcknowledgementBatcher { get; }

    /// <summary>Completes when no message can be acknowledged any more.</summary>
    internal Task Ended { get; }

    /// <summary>Completes when no more messages can begin. The result is the timeout for the running ones.</summary>
    internal Task<TimeSpan> Retired => _retired.Task;

    /// <summary>Completes when the subscription has retired, and its running messages are done.</summary>
    internal Task Idle => _idle.Task;

    internal bool IsOpen => !Retired.IsCompleted && !_session.Ended.IsCompleted;

    /// <summary>Starts the consumer, and waits until the broker has confirmed it.</summary>
    internal async Task ConsumeAsync(int prefetch, CancellationToken cancellationToken)
    {
        await _channel.BasicQosAsync(prefetchSize: 0, (ushort)prefetch, global: false, cancellationToken)
            .ConfigureAwait(false);

        // RabbitMQ 4.3 cancels a late consumer without naming its timeout. Brokers before 3.12 ignore this argument.
        Dictionary<string, object?> arguments =
            new(StringComparer.Ordinal) { ["x-consumer-timeout"] = (long)_queue.Prefetch.Timeout.TotalMilliseconds };
        await _channel
            .BasicConsumeAsync(_queue.Queue, autoAck: false, consumerTag: "", arguments, _consumer, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Counts the body of a delivery, unless the earlier ones fill the budget of a reader.</summary>
    /// <remarks>The subscription then retires, so that the broker requeues the deliveries in their order.</remarks>
    internal bool TryHold(int bytes)
    {
        long held = Interlocked.Add(ref _heldBytes, bytes);
        if (held - bytes < MemoryBudget.OfReader)
            return true;

        Retire(_queue.Prefetch.MaxHoldTime, () => _queue.Prefetch.Fit(bytes));
        return false;
    }

    /// <summary>Acknowledges a delivery that <see cref="TryHold"/> has counted, and returns its size.</summary>
    internal int Acknowledge(BasicDeliverEventArgs delivery)
    {
        // The acknowledgement lets the broker send the next message, so make room first.
        Interlocked.Add(ref _heldBytes, -delivery.Body.Length);
        AcknowledgementBatcher.Add(delivery.DeliveryTag, delivery.Redelivered);
        return delivery.Body.Length;
    }

    /// <summary>Counts a message as running, unless the subscription has retired or ended.</summary>
    internal bool TryBegin()
    {
        lock (_lock)
        {
            bool isOpen = IsOpen;
            _runningCount += isOpen ? 1 : 0;
            return isOpen;
        }
    }

    internal void End()
    {
        lock (_lock)
        {
            if (--_runningCount == 0 && Retired.IsCompleted)
                _idle.TrySetResult();
        }
    }

    /// <summary>Prevents further messages from beginning.</summary>
    /// <param name="drainTimeout">How long to wait for the running messages.</param>
    /// <param name="first">Is called if the subscription has not retired before.</param>
    internal void Retire(TimeSpan drainTimeout, Action? first = null)
    {
        lock (_lock)
        {
            if (Retired.IsCompleted)
                return;

            first?.Invoke();
            _retired.SetResult(drainTimeout);
            if (_runningCount == 0)
                _idle.TrySetResult();
        }
    }

    /// <summary>Waits until the acknowledgements so far have left the process, so that they survive a crash.</summary>
    internal async Task ConfirmAcknowledgementsAsync()
    {
        // Under load, further acknowledgements keep the sender busy. The broker responds to the request after them.
        await AcknowledgementBatcher.AllAcknowledged.WaitAsync(TimeToSend, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ = await _channel.ConsumerCountAsync(_queue.Queue).ConfigureAwait(false);
    }

    /// <summary>Waits until the queue has all acknowledgements, so that the channel can be closed.</summary>
    /// <remarks>
    /// While a quorum queue has 32 acknowledgements to store, the broker holds further ones back, and it drops them if
    /// the channel closes. The queue accepts a new consumer only after it has stored what came before. Cancelling the
    /// old one would wait too, but another replica could then get later messages before the unfinished ones return.
    /// </remarks>
    internal async Task FlushAsync()
    {
        await AcknowledgementBatcher.AllAcknowledged.ConfigureAwait(false);
        await ConsumeAsync(prefetch: 1, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Closes the channel, and waits until the queue has requeued the unfinished messages.</summary>
    /// <remarks>
    /// Nothing else keeps their order. If a consumer is cancelled, an in-flight message is requeued before the earlier
    /// ones, and RabbitMQ 3.10 shuffles many rejected messages.
    /// </remarks>
    /// <param name="next">The channel that follows. Its consumer must not get later messages first.</param>
    internal async Task CloseAsync(IChannel next)
    {
        await AcknowledgementBatcher.AllAcknowledged.ConfigureAwait(false);
        uint consumers = await _channel.ConsumerCountAsync(_queue.Queue).ConfigureAwait(false);
        _closed.TrySetResult();
        await _channel.CloseAsync().ConfigureAwait(false);
        await _channel.DisposeAsync().ConfigureAwait(false);

        // The broker has no signal for this. The wait is limited, because the consumer of another replica can keep the
        // number from falling. The delay uses real time, even if a test freezes the clock.
        for (int poll = 0; poll < MaxPolls; poll++)
        {
            if (await next.ConsumerCountAsync(_queue.Queue).ConfigureAwait(false) < consumers)
                return;
            await Task.Delay(PollIntervalMilliseconds).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the session, unless this channel was closed on purpose.</summary>
    internal void Fail(Exception reason)
    {
        if (!_closed.Task.IsCompleted)
            _session.End(reason);
    }

    private Task ExplainAsync(object sender, ShutdownEventArgs reason)
    {
        if (BrokerErrors.FindTimeout(reason) is { } timeout)
            _queue.Prefetch.Learn(timeout);
        Fail(new IOException(BrokerErrors.Describe(reason)));
        return Task.CompletedTask;
    }
}
