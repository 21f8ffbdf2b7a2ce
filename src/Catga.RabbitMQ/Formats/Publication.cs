using RabbitMQ.Client;

namespace Catga.RabbitMQ.Formats;

/// <summary>
/// A message in the form in which the broker gets it. The client changes the headers in <paramref name="Properties"/>,
/// so the properties belong to one publication.
/// </summary>
internal sealed record Publication(
    string Exchange, string RoutingKey, BasicProperties Properties, ReadOnlyMemory<byte> Body)
{
    /// <summary>The fanout exchanges that must be bound to <see cref="Exchange"/> before the message is sent.</summary>
    internal IReadOnlyList<string> PassesOnTo { get; init; } = [];
}
