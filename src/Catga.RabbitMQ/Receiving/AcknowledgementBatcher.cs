using RabbitMQ.Client;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Acknowledges the completed deliveries of a channel in batches.</summary>
/// <remarks>
/// A quorum queue writes every acknowledgement to its disk. One acknowledgement can cover all earlier deliveries, but
/// only if none of them is still being handled.
/// </remarks>
/// <param name="channel">The channel.</param>
/// <param name="batchSize">How many deliveries are acknowledged without waiting for more.</param>
/// <param name="fail">Called when an acknowledgement cannot be sent.</param>
internal sealed class AcknowledgementBatcher(IChannel channel, int batchSize, Action<Exception> fail)
{
    // Real time, because a test that freezes the clock must still receive its next messages.
    private const int MaxWaitMilliseconds = 25;

    private readonly Lock _lock = new();
    private readonly SortedSet<ulong> _open = [];
    private readonly List<ulong> _doneTags = [];
    private TaskCompletionSource _batchDue = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _sendTask;

    /// <summary>Completes when all deliveries that are done have been acknowledged.</summary>
    internal Task AllAcknowledged => Volatile.Read(ref _sendTask) ?? Task.CompletedTask;

    /// <summary>Records a delivery. Must be called in the order of arrival.</summary>
    internal void Expect(ulong deliveryTag)
    {
        lock (_lock)
            _open.Add(deliveryTag);
    }

    /// <summary>Acknowledges a delivery: immediately if no other is pending, otherwise with the next batch.</summary>
    internal void Add(ulong deliveryTag, bool isRedelivered)
    {
        lock (_lock)
        {
            _open.Remove(deliveryTag);
            _doneTags.Add(deliveryTag);

            // If another message crashes the process repeatedly, this one must not reach its delivery limit too.
            if (isRedelivered || _doneTags.Count >= batchSize || _open.Count == 0)
                _batchDue.TrySetResult();
            _sendTask ??= Task.Run(SendAsync);
        }
    }

    // One loop sends all of them, because the broker rejects a delivery tag that another acknowledgement has covered.
    private async Task SendAsync()
    {
        try
        {
            while (HasMore())
            {
                await _batchDue.Task.WaitAsync(TimeSpan.FromMilliseconds(MaxWaitMilliseconds), TimeProvider.System)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                foreach ((ulong deliveryTag, bool coversEarlier) in Take())
                    await channel.BasicAckAsync(deliveryTag, coversEarlier).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            fail(failure);
        }
    }

    private bool HasMore()
    {
        lock (_lock)
        {
            if (_doneTags.Count == 0)
                _sendTask = null;
            return _doneTags.Count > 0;
        }
    }

    private (ulong DeliveryTag, bool CoversEarlier)[] Take()
    {
        lock (_lock)
        {
            _batchDue = new(TaskCreationOptions.RunContinuationsAsynchronously);
            ulong firstOpen = _open.Count == 0 ? ulong.MaxValue : _open.Min;
            ulong last = _doneTags.Where(deliveryTag => deliveryTag < firstOpen).DefaultIfEmpty().Max();
            if (_doneTags.RemoveAll(deliveryTag => deliveryTag <= last) > 0)
                return [(last, true)];

            // A slow handler has the first delivery, and the others must not wait for it.
            (ulong, bool)[] each = [.. _doneTags.Select(deliveryTag => (deliveryTag, false))];
            _doneTags.Clear();
            return each;
        }
    }
}
