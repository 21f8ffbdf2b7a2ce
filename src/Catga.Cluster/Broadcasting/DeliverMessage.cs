using System.Text.Json.Serialization;
using Catga.Cluster.Forwarding;
using Catga.Messaging;

namespace Catga.Cluster.Broadcasting;

/// <summary>Asks another node to run its notification handlers for a message.</summary>
[MessageName("catga.broadcast.v1")]
internal sealed record DeliverMessage(MessageEnvelope Envelope) : ICommand<Unit>, IIdentified, ICarriesMessage
{
    [JsonIgnore]
    public Guid MessageId => Envelope.Id;
}

internal sealed class DeliverMessageHandler(LocalMessageBus local) : IRequestHandler<DeliverMessage, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(DeliverMessage request, CancellationToken cancellationToken)
    {
        await local.Bus.PublishAsync(request.Envelope, cancellationToken).ConfigureAwait(false);
        return Unit.Value;
    }
}

/// <summary>The bus that reaches the notification handlers of this process.</summary>
internal sealed record LocalMessageBus(IMessageBus Bus);

[JsonSerializable(typeof(DeliverMessage))]
[JsonSerializable(typeof(Unit))]
internal sealed partial class BroadcastJson : JsonSerializerContext;
