using System.Text;
using Catga.Messaging;

namespace Catga.Jobs.Tests.Harness;

internal static class OutboxSeedingExtensions
{
    /// <summary>Stores messages in one transaction. Each has a text, and padding of the given length.</summary>
    internal static async Task AddAsync(
        this IOutboxStore outbox, IEnumerable<(string Name, string Text, string? Key)> messages, int filling = 0)
    {
        IEnumerable<MessageEnvelope> envelopes = messages.Select(each => new MessageEnvelope
        {
            Id = Guid.NewGuid(),
            Name = each.Name,
            Key = each.Key,
            ContentType = "application/json",
            Payload = Encoding.UTF8.GetBytes($$"""{"text":"{{each.Text}}","filling":"{{new string('x', filling)}}"}"""),
        });
        (await outbox.AppendAsync([.. envelopes.Select(each => new EnqueuedMessage(each, TimeSpan.Zero))], TwoReplicaTestApplication.TestToken))
            .GetValueOrThrow();
    }
}
