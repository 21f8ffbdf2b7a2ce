using Catga.Dashboard.Asking;
using Catga.Messaging;

namespace Catga.Dashboard.Messages;

/// <summary>Reads the received messages that could not be handled.</summary>
internal sealed class ReceivedReader(
    NodeQuestions questions, IFailedDeliveries? deliveries = null, IMessageReceiver? receiver = null)
{
    private const int MostMessages = 50;

    private Task<ReceivedState>? _reading;
    private ReceivedState? _last;

    /// <summary>
    /// Reads the messages; null if the application receives none. If there is no answer in time, the last one counts.
    /// </summary>
    public async Task<ReceivedState?> ReadAsync(CancellationToken cancellationToken)
    {
        if (deliveries is null || receiver is { Messages.Count: 0 })
            return null;

        // A broker can need longer than the page waits. The next snapshot then waits for the same answer.
        Task<ReceivedState> reading = _reading ??= ReadAsync(deliveries, cancellationToken);
        CatgaResult<ReceivedState> read = await questions.TryAsync(
            async token => CatgaResult.Success(await reading.WaitAsync(token).ConfigureAwait(false)),
            cancellationToken).ConfigureAwait(false);
        if (reading.IsCompleted)
            _reading = null;
        return read.TryGetValue(out ReceivedState? now, out _) ? _last = now : _last;
    }

    /// <summary>Finds one of the messages that the page shows; null if it is no longer there.</summary>
    public async Task<MessageEnvelope?> FindAsync(Guid id, CancellationToken cancellationToken) =>
        deliveries is null
            ? null
            : (await deliveries.GetFailedAsync(MostMessages, cancellationToken).ConfigureAwait(false))
                .FirstOrDefault(message => message.FailureId == id || message.Id == id);

    private static async Task<ReceivedState> ReadAsync(
        IFailedDeliveries deliveries, CancellationToken cancellationToken)
    {
        IReadOnlyList<FailedDelivery> oldest =
            await deliveries.GetFailedAsync(MostMessages, cancellationToken).ConfigureAwait(false);
        int count = oldest.Count < MostMessages
            ? oldest.Count
            : await deliveries.CountAsync(cancellationToken).ConfigureAwait(false);

        // After a failure of the broker, a message can be there twice.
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
