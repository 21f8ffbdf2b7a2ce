using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Formats;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The queue of failed messages.</summary>
/// <remarks>
/// A message can only be read by taking it from the queue. Requeuing it would count as a delivery, and the queue may
/// delete it after a delivery limit that a client cannot read. So each message that stays is replaced by a copy.
/// </remarks>
internal sealed class FailedQueue(BrokerConnection connection, QueueTopology queues, FailedMessageDescriber describer)
{
    // Copies go to the end of the queue, which therefore keeps its order only if all messages are copied.
    private const int MaxInOrder = 1_000;

    // Several messages are taken before the first is copied, so that a full queue has room.
    private const int MaxTaken = 100;
    private const int MaxTakenBytes = 16 * 1024 * 1024;

    /// <summary>Counts the messages that no consumer currently holds.</summary>
    internal async Task<int> CountAsync(CancellationToken cancellationToken)
    {
        // The first connection can change the name of the queue, so connect first.
        _ = await connection.GetSessionAsync(cancellationToken).ConfigureAwait(false);
        return await CountAsync(queues.FailedQueue, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Counts the messages that no consumer currently holds, in any queue of the service.</summary>
    internal async Task<int> CountAsync(string queue, CancellationToken cancellationToken)
    {
        BrokerSession session = await connection.GetSessionAsync(cancellationToken).ConfigureAwait(false);
        uint count = 0;
        try
        {
            await session.UseChannelAsync(
                async channel => count = await channel.MessageCountAsync(queue, cancellationToken)
                    .ConfigureAwait(false),
                cancellationToken).ConfigureAwait(false);
        }
        catch (OperationInterruptedException refusal)
            when (refusal.ShutdownReason?.ReplyCode == BrokerErrors.NotFound)
        {
            // There is no queue, because the service receives nothing.
        }

        return (int)count;
    }

    /// <summary>
    /// Asks for a decision about each message, the oldest first. A message that fails again meanwhile returns to the
    /// queue, and stays there.
    /// </summary>
    /// <remarks>After a cancellation or a rejection, it still puts back the messages that it has taken.</remarks>
    /// <returns>The number of messages that have left the queue.</returns>
    /// <exception cref="PublishException">The queue of the service has rejected a message.</exception>
    internal async Task<int> OfferAsync(
        Func<FailedDelivery, FailureDecision> decide, CancellationToken cancellationToken)
    {
        BrokerSession session = await connection.GetSessionAsync(cancellationToken).ConfigureAwait(false);
        Round round = new(await CountAsync(cancellationToken).ConfigureAwait(false), decide, cancellationToken);
        while (round.Continues)
        {
            // A queue that was full rejects a channel's messages until it has ample room, but accepts a new channel.
            IChannel channel = await session.Connection.CreateChannelAsync(Publisher.Confirms, CancellationToken.None)
                .ConfigureAwait(false);
            await using (channel.ConfigureAwait(false))
            {
                foreach (BasicGetResult taken in await TakeAsync(channel, round).ConfigureAwait(false))
                    await SettleAsync(channel, taken, round).ConfigureAwait(false);
            }
        }

        if (round.IsCancelled)
            throw new OperationCanceledException(cancellationToken);
        return round.Refusal is { } refusal ? throw refusal : round.Left;
    }

    private async Task<List<BasicGetResult>> TakeAsync(IChannel channel, Round round)
    {
        // No queue receives this probe. It fails if the user lacks permission to put messages back.
        await channel.BasicPublishAsync(exchange: "", routingKey: "", ReadOnlyMemory<byte>.Empty).ConfigureAwait(false);
        List<BasicGetResult> taken = [];
        long bytes = 0;
        while (round.Remaining > 0 && taken.Count < MaxTaken && bytes < MaxTakenBytes)
        {
            BasicGetResult? next = await channel.BasicGetAsync(queues.FailedQueue, autoAck: false)
                .ConfigureAwait(false);
            round.Remaining = next is null ? 0 : round.Remaining - 1;
            if (next is null)
                break;
            taken.Add(next);
            bytes += next.Body.Length;
        }

        return taken;
    }

    private async Task SettleAsync(IChannel channel, BasicGetResult taken, Round round)
    {
        FailureDecision decision = round.IsStopped ? FailureDecision.Keep : round.Decide(describer.Read(taken));
        if (decision == FailureDecision.SendAgain)
        {
            round.Refusal = await TryPublishAsync(channel, MessageCopy.CreateReplay(taken, queues.Queue))
                .ConfigureAwait(false);
        }

        if (decision is FailureDecision.SendAgain or FailureDecision.Discard && round.Refusal is null)
        {
            round.Left++;
        }
        else
        {
            Publication copy = MessageCopy.CreateFresh(taken.BasicProperties, taken.RoutingKey, taken.Body, queues);
            if (await TryPublishAsync(channel, copy).ConfigureAwait(false) is not null
                && await TryPublishAsync(channel, MessageCopy.CreateDetour(copy, queues)).ConfigureAwait(false)
                    is not null)
            {
                return; // Both queues are full. The end of the channel gives the message back.
            }
        }

        await channel.BasicAckAsync(taken.DeliveryTag, multiple: false).ConfigureAwait(false);
    }

    private static async Task<PublishException?> TryPublishAsync(IChannel channel, Publication copy)
    {
        try
        {
            await channel.BasicPublishAsync(copy.Exchange, copy.RoutingKey, mandatory: true, copy.Properties, copy.Body)
                .ConfigureAwait(false);
            return null;
        }
        catch (PublishException refusal)
        {
            return refusal;
        }
    }

    /// <summary>One pass through the messages that were in the queue when it began.</summary>
    private sealed class Round(
        int count, Func<FailedDelivery, FailureDecision> decide, CancellationToken cancellationToken)
    {
        private readonly HashSet<Guid> _seenIds = [];
        private readonly bool _keepsOrder = count <= MaxInOrder;
        private bool _hasEnough;

        internal int Remaining { get; set; } = count;

        internal int Left { get; set; }

        internal PublishException? Refusal { get; set; }

        internal bool IsCancelled { get; private set; }

        /// <summary>Whether all further messages stay in the queue.</summary>
        internal bool IsStopped => _hasEnough || IsCancelled || Refusal is not null;

        internal bool Continues => Remaining > 0 && (_keepsOrder || !IsStopped);

        internal FailureDecision Decide(FailedDelivery message)
        {
            IsCancelled = cancellationToken.IsCancellationRequested;
            FailureDecision decision =
                !IsCancelled && _seenIds.Add(message.FailureId) ? decide(message) : FailureDecision.Keep;
            _hasEnough = decision == FailureDecision.Stop;
            return decision;
        }
    }
}

/// <summary>What happens to a failed message.</summary>
internal enum FailureDecision
{
    /// <summary>It stays in the queue.</summary>
    Keep,

    /// <summary>It returns to the queue of the service.</summary>
    SendAgain,

    /// <summary>It is removed.</summary>
    Discard,

    /// <summary>It stays in the queue, and so do all that follow.</summary>
    Stop,
}
