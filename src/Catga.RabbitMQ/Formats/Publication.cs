using RabbitMQ.Client;

namespace Catga.RabbitMQ.Formats;

/// <summary>A message in the form in which the broker gets it.</summary>
/// <param name="Exchange">The exchange.</param>
/// <param name="RoutingKey">The routing key.</param>
/// <param name="Properties">
/// The properties. The client changes their headers, so they belong to one publication.
/// </param>
/// <param name="Body">The content.</param>
internal sealed record Publication(
    string Exchange, string RoutingKey, BasicProperties Properties, ReadOnlyMemory<byte> Body)
{
    /// <summary>The fanout exchanges that must be bound to <see cref="Exchange"/> before the message is sent.</summary>
    internal IReadOnlyList<string> PassesOnTo { get; init; } = [];
}
