using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Receiving;

/// <summary>A message that this process has received, and that the broker keeps until it is acknowledged.</summary>
/// <param name="Delivery">The message.</param>
/// <param name="Queue">The queue in which the message has arrived first.</param>
/// <param name="Key">Messages with the same key wait for each other; null if this one waits for none.</param>
/// <param name="Time">When the message arrived, as a timestamp of the clock.</param>
/// <param name="ConnectionEnd">
/// Ends when the connection does. The broker then delivers the message again, perhaps to another replica.
/// </param>
internal sealed record Arrival(
    BasicDeliverEventArgs Delivery, string Queue, string? Key, long Time, Task ConnectionEnd);
