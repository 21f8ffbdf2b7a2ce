using Catga.Messaging;
using Catga.RabbitMQ.Connecting;
using Catga.RabbitMQ.Formats;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The queue of failed messages.</summary>
/// <remarks>
/// A queue shows a message only to somebody who takes it. Messages that stay there are given back.
/// </remarks>
internal sealed class FailedQueue(BrokerConnection connection, QueueTopology queues, FailureReader reader)
{
    // Since version 4.0, RabbitMQ deletes a message after 20 deliveries, unless the queue has another limit. Before
    // version 4.3, each look counts as a delivery. A copy starts from zero.
    private const int MostLooks = 10;

    /// <summary>
    /// Counts the messages that nobody has taken. The broker counts a message that was given back a moment later.
    /// </summary>
    internal async Task<int> CountAsync(CancellationToken cancellationToken)
    {
        uint count = 0;
        await UseAsync(
            async (_, channel) => count = await channel.MessageCountAsync(queues.FailedQueue, cancellationToken)
                .ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        return (int)count;
    }

    /// <summary>
    /// Asks for a decision about each message, the oldest first. A message that fails again meanwhile returns to the
    /// queue, and stays there.
    /// </summary>
    /// <remarks>It is cancelled only between two messages, so that none of them is left in two queues.</remarks>
    /// <returns>The number of messages that have left the queue.</returns>
    internal async Task<int> OfferAsync(
        Func<FailedDelivery, FailureDecision> decide, CancellationToken cancellationToken)
    {
        int left = 0;
        HashSet<Guid> seen = [];
        await UseAsync(
            async (session, channel) =>
            {
                while (await channel.BasicGetAsync(queues.FailedQueue, autoAck: false, CancellationToken.None)
                    .ConfigureAwait(false) is { } taken)
                {
                    FailedDelivery message = reader.Read(taken);
                    FailureDecision decision = seen.Add(message.Id) ? decide(message) : FailureDecision.Keep;
                    if (decision == FailureDecision.Stop)
                        break;
                    if (await SettleAsync(session, channel, taken, message, decision).ConfigureAwait(false))
                        left++;
                    cancellationToken.ThrowIfCancellationRequested();
                }

                await channel.BasicNackAsync(0, multiple: true, requeue: true, cancellationToken).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
        return left;
    }

    private async Task UseAsync(Func<BrokerSession, IChannel, Task> use, CancellationToken cancellationToken)
    {
        BrokerSession session = await connection.GetSessionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await session.UseChannelAsync(channel => use(session, channel), cancellationToken).ConfigureAwait(false);
        }
        catch (OperationInterruptedException refusal)
            when (refusal.ShutdownReason?.ReplyCode == BrokerErrors.NotFound)
        {
            // There is no queue, because the service receives nothing.
        }
    }

    private async Task<bool> SettleAsync(
        BrokerSession session, IChannel channel, BasicGetResult taken, FailedDelivery message, FailureDecision decision)
    {
        if (decision == FailureDecision.Keep && taken.BasicProperties.ReadNumber(HeaderNames.Deliveries) < MostLooks)
            return false;

        if (decision != FailureDecision.Discard)
        {
            Publication copy = decision == FailureDecision.SendAgain
                ? MessageCopy.CreateAgain(taken, queues.Queue)
                : MessageCopy.CreateFresh(taken, queues.FailedQueue, message);
            await session.PublishAsync(copy, requiresQueue: true, CancellationToken.None).ConfigureAwait(false);
        }

        await channel.BasicAckAsync(taken.DeliveryTag, multiple: false).ConfigureAwait(false);
        return decision != FailureDecision.Keep;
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
