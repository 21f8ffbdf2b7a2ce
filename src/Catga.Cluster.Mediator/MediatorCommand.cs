using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Cluster.Leadership;
using Catga.Execution;
using Catga.Messaging;

namespace Catga.Cluster.Mediator;

/// <summary>Takes a message of the Mediator package to the leader.</summary>
[MessageName(WrapperName)]
internal sealed class MediatorCommand : ICommand<JsonElement>, IMessageWrapper
{
    internal const string WrapperName = "catga.mediator.v1";

    private readonly WrappedMessage? _wrapped;
    private readonly JsonSerializerOptions? _json;

    public MediatorCommand()
    {
    }

    internal MediatorCommand(WrappedMessage wrapped, JsonSerializerOptions json) => (_wrapped, _json) = (wrapped, json);

    public required string Name { get; init; }

    /// <summary>The message as JSON. The sending node serializes it only if it is forwarded.</summary>
    public JsonElement Body
    {
        get => _wrapped is { } wrapped
            ? JsonSerializer.SerializeToElement(wrapped.Message, _json!.GetTypeInfo(wrapped.MessageType))
            : field;
        set;
    }

    WrappedMessage? IMessageWrapper.Wrapped => _wrapped;
}

/// <summary>Sends the message through Mediator, if a custom forwarder has brought its wrapper to the leader.</summary>
internal sealed class MediatorCommandHandler(
    ForwardedMessages messages, ClusterGate gate, IServiceProvider services, IOptions<MessageSerializerOptions> options)
    : IRequestHandler<MediatorCommand, JsonElement>
{
    private readonly JsonSerializerOptions _json = options.Value.Json;

    public async ValueTask<CatgaResult<JsonElement>> HandleAsync(
        MediatorCommand request, CancellationToken cancellationToken)
    {
        if (messages.Find(request.Name) is not { } target)
            return ClusterErrors.UnknownMessage(request.Name);

        object? message = null;
        try
        {
            message = request.Body.Deserialize(_json.GetTypeInfo(target.Type))!;
            CatgaResult<object?> result =
                await target.SendAsync(services, message, cancellationToken).ConfigureAwait(false);
            if (!result.IsSuccess)
                return result.Error;

            gate.Check?.CheckResponse(target.Type, result.Value, target.ResponseType);
            return JsonElement.Parse(options.Value.Values.WriteResponse(result.Value, target.ResponseType));
        }
        catch (JsonException) when (message is null)
        {
            return new CatgaError(
                ClusterErrorCodes.UnknownMessage,
                $"The leader has another release of {request.Name}, in which a member has another type. Nothing was "
                + "done; retry after all nodes are updated.");
        }
        catch (CatgaException refusal)
        {
            return refusal.Error; // A constructor of the message, or a getter of the response, can also throw it.
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(MediatorCommand))]
[JsonSerializable(typeof(JsonElement))]
[JsonSerializable(typeof(global::Mediator.Unit))]
internal sealed partial class MediatorJson : JsonSerializerContext;
