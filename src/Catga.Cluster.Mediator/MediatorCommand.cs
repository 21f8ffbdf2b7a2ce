using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Messaging;

namespace Catga.Cluster.Mediator;

/// <summary>Takes a message of the Mediator package to the leader.</summary>
[MessageName("catga.mediator.v1")]
internal sealed class MediatorCommand : ICommand<JsonElement>
{
    public required string Name { get; init; }

    /// <summary>The message as JSON.</summary>
    public JsonElement Body { get => WriteBody is null ? field : WriteBody(); init; }

    /// <summary>Serializes the message on the sending node, only if it is forwarded.</summary>
    [JsonIgnore]
    public Func<JsonElement>? WriteBody { get; init; }
}

/// <summary>Sends the message through Mediator on the leader.</summary>
internal sealed class MediatorCommandHandler(
    ForwardedMessages messages, global::Mediator.ISender sender, IOptions<MessageSerializerOptions> options)
    : IRequestHandler<MediatorCommand, JsonElement>
{
    private readonly JsonSerializerOptions _json = options.Value.Json;

    public async ValueTask<CatgaResult<JsonElement>> HandleAsync(
        MediatorCommand request, CancellationToken cancellationToken)
    {
        if (!messages.TryFind(request.Name, out ForwardedMessage? types))
            return ClusterErrors.UnknownMessage(request.Name);
        try
        {
            object message = request.Body.Deserialize(_json.GetTypeInfo(types.Message))!;
            object? response = await sender.Send(message, cancellationToken).ConfigureAwait(false);
            return JsonSerializer.SerializeToElement(response, _json.GetTypeInfo(types.Response));
        }
        catch (CatgaException refusal)
        {
            return refusal.Error;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(MediatorCommand))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class MediatorJson : JsonSerializerContext;
