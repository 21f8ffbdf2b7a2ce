using System.Text.Json;
using Catga.Messaging;
using Microsoft.Extensions.Configuration;

namespace RelayNode;

/// <summary>Appends the number of each message to a file that all nodes share.</summary>
internal sealed class FileBus(IConfiguration settings, TimeProvider clock) : IMessageBus
{
    public async ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
    {
        using JsonDocument message = JsonDocument.Parse(envelope.Payload);
        await File.AppendAllLinesAsync(
            settings["Bus:File"]!, [message.RootElement.GetProperty("number").GetRawText()], cancellationToken);

        // A slow broker has the message before it confirms it.
        if (settings.GetValue<TimeSpan?>("Bus:Latency") is { } latency)
        {
            using PeriodicTimer confirmation = new(latency, clock);
            await confirmation.WaitForNextTickAsync(cancellationToken);
        }
    }
}
