using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>A message that this process has received, and that the broker keeps until it is acknowledged.</summary>
/// <param name="Delivery">The message.</param>
/// <param name="Lane">The queue that has delivered it.</param>
/// <param name="Key">Messages with the same key wait for each other; null if this one waits for none.</param>
/// <param name="Time">When the message arrived, as a timestamp of the clock.</param>
/// <param name="ChannelEnd">
/// Ends when the channel does. The broker then delivers the message again, perhaps to another replica.
/// </param>
internal sealed record Arrival(BasicDeliverEventArgs Delivery, Lane Lane, string? Key, long Time, Task ChannelEnd)
{
    /// <summary>The queue in which the message has arrived first. A retry returns through another one.</summary>
    internal string Queue { get; init; } = Lane.Queue;

    /// <summary>Whether the message may have crashed a process.</summary>
    internal CrashVerdict Verdict { get; init; }

    /// <summary>Is asked when the first attempt has a place. After a no, the message returns.</summary>
    internal Func<bool> MayBegin { get; init; } = static () => true;
}
