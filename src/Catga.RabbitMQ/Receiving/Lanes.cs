using Catga.Messaging;
using Catga.Starting;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The queues that this process reads.</summary>
internal sealed class Lanes : IDisposable
{
    private readonly SemaphoreSlim _sharedPlaces;
    private readonly Dictionary<string, Lane> _byQueue = new(StringComparer.Ordinal);

    public Lanes(IMessageReceiver receiver, QueueTopology queues, IOptions<RabbitMqOptions> options)
    {
        _sharedPlaces = new(options.Value.MaxParallelMessages);
        KeyOrder sharedOrder = new();
        foreach (string queue in queues.FindQueues(receiver.Messages))
        {
            ILookup<bool, IncomingMessage> messages = receiver.Messages.ToLookup(each => queues.QueueOf(each) == queue);

            // A slow handler in a queue of its own must not hold up the key for the other handlers of its event.
            bool isApart = options.Value.Queues.ContainsKey(queue)
                || messages[true].Any(message => messages[false].Any(other => other.Name == message.Name));
            _byQueue[queue] = new(queue, options.Value, _sharedPlaces)
            {
                Messages = [.. messages[true]], Order = isApart ? new() : sharedOrder,
            };
        }
    }

    internal IEnumerable<Lane> All => _byQueue.Values;

    internal Lane? Find(string queue) => _byQueue.GetValueOrDefault(queue);

    public void Dispose()
    {
        foreach (Lane lane in All)
            lane.Dispose();
        _sharedPlaces.Dispose();
    }
}

/// <summary>Finds options for a queue that nobody reads, perhaps because it has another name now.</summary>
internal sealed class LaneCheck(Lanes lanes, IOptions<RabbitMqOptions> options) : IStartCheck
{
    public ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken)
    {
        foreach (string queue in options.Value.Queues.Keys.Where(queue => lanes.Find(queue) is null))
        {
            report.Object($"ForQueue(\"{queue}\") has no effect, because this process reads only the queues "
                + $"{StartReport.List(lanes.All.Select(lane => lane.Queue))}. Use the name that [FromBus] has.");
        }

        return default;
    }
}
