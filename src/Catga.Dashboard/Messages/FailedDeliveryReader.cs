using Catga.Dashboard.Lists;
using Catga.Messaging;

namespace Catga.Dashboard.Messages;

/// <summary>Counts the received messages, and reads the first ones that could not be handled.</summary>
internal sealed class FailedDeliveryReader(IFailedDeliveries deliveries)
{
    private const int MaxMessages = 50;

    public async ValueTask<CatgaResult<FailedDeliverySummary>> ReadAsync(CancellationToken cancellationToken)
    {
        FailedDeliverySummary state = await ReadFailedAsync(cancellationToken).ConfigureAwait(false);
        if (deliveries is not IDeliveryAdministration listed)
            return state;

        (int waiting, int retried) = await listed.CountWaitingAsync(cancellationToken).ConfigureAwait(false);
        return state with
        {
            Waiting = waiting,
            Retried = retried,
            RetriedExample = listed.ListRetried() is [{ Message: var one }, ..]
                ? new(one.Name, MessageContentFormatter.Shorten(one.LastError))
                : null,
        };
    }

    private async Task<FailedDeliverySummary> ReadFailedAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<FailedDelivery> oldest =
            await deliveries.GetFailedAsync(MaxMessages, cancellationToken).ConfigureAwait(false);
        int count = oldest.Count < MaxMessages
            ? oldest.Count
            : await deliveries.CountAsync(cancellationToken).ConfigureAwait(false);

        // After a failure of the broker, a message can be there twice, so remove duplicates.
        return new(
            count,
            [
                .. from message in oldest.DistinctBy(each => each.FailureId)
                let isShared = oldest.Any(other => other.Id == message.Id && other.FailureId != message.FailureId)
                select new FailedMessage(
                    isShared ? message.FailureId : message.Id,
                    isShared ? $"{message.Name} in {message.Queue}" : message.Name,
                    message.Sender,
                    message.Attempts,
                    message.LastError,
                    message.FailedAt),
            ]);
    }
}
