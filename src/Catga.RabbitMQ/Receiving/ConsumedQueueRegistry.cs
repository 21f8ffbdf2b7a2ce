using Catga.Background;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ.Receiving;

/// <summary>The queues that this process reads.</summary>
internal sealed class ConsumedQueueRegistry(
    IMessageReceiver receiver, QueueTopology queues, IOptions<RabbitMqOptions> options)
    : IDisposable
{
    private readonly SemaphoreSlim _sharedSlots = new(options.Value.MaxParallelMessages);
    private Dictionary<string, ConsumedQueue>? _queuesByName;

    internal IEnumerable<ConsumedQueue> All => QueuesByName.Values;

    private Dictionary<string, ConsumedQueue> QueuesByName =>
        _queuesByName ?? LazyInitializer.EnsureInitialized(ref _queuesByName, Create);

    internal ConsumedQueue? Find(string queue) => QueuesByName.GetValueOrDefault(queue);

    /// <summary>Applies a new name of the service's queue. No message may have arrived yet.</summary>
    internal void Arrange() => _queuesByName = Create();

    public void Dispose()
    {
        foreach ((_, ConsumedQueue queue) in _queuesByName ?? [])
            queue.Dispose();
        _sharedSlots.Dispose();
    }

    private Dictionary<string, ConsumedQueue> Create()
    {
        Dictionary<string, ConsumedQueue> byName = new(StringComparer.Ordinal);
        KeyedAsyncLock<string> sharedOrder = new();
        foreach (string queue in queues.FindQueues(receiver.Messages))
        {
            ILookup<bool, IncomingMessage> messages = receiver.Messages.ToLookup(each => queues.QueueOf(each) == queue);

            // A slow handler in a separate queue must not block the key for the other handlers of its event.
            bool isApart = options.Value.Queues.ContainsKey(queue)
                || messages[true].Any(message => messages[false].Any(other => other.Name == message.Name));
            byName[queue] = new(queue, options.Value, _sharedSlots)
            {
                Messages = [.. messages[true]],
                Order = isApart ? new() : sharedOrder,
            };
        }

        return byName;
    }
}

/// <summary>Reports options for a queue that is not consumed, perhaps because it was renamed.</summary>
internal sealed class UnusedQueueOptionsCheck(
    ConsumedQueueRegistry queues, IOptions<RabbitMqOptions> options) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        foreach (string queue in options.Value.Queues.Keys.Where(queue => queues.Find(queue) is null))
        {
            report.Add(
                WarningCode.UnreadQueue,
                $"ForQueue(\"{queue}\") has no effect, because this process reads only the queues "
                + $"{StartupReport.List(queues.All.Select(each => each.Queue))}. Use the queue name from [FromBus].");
        }

        return default;
    }
}
