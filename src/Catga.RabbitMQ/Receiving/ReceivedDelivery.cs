using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>A message that this process has received, and that the broker keeps until it is acknowledged.</summary>
/// <param name="Delivery">The message.</param>
/// <param name="ConsumedQueue">The queue that has delivered it.</param>
/// <param name="Key">The ordering key; null if the message does not wait for others.</param>
/// <param name="Time">When the message arrived, as a timestamp of the clock.</param>
/// <param name="ChannelEnd">
/// Completes when the channel closes. The broker then redelivers the message, perhaps to another replica.
/// </param>
internal sealed record ReceivedDelivery(
    BasicDeliverEventArgs Delivery, ConsumedQueue ConsumedQueue, string? Key, long Time, Task ChannelEnd)
{
    /// <summary>The queue that first received the message. A retry returns through another queue.</summary>
    internal string Queue { get; init; } = ConsumedQueue.Queue;

    /// <summary>Whether the message may have crashed a process.</summary>
    internal CrashVerdict Verdict { get; init; }

    /// <summary>Called when the first attempt gets a slot. If it returns false, the message is requeued.</summary>
    internal Func<bool> MayBegin { get; init; } = static () => true;
}
