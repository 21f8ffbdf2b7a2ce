using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Reads the requests that other nodes send, and writes the responses.</summary>
internal static class ForwardedContent
{
    /// <exception cref="JsonException">The JSON does not describe such a request.</exception>
    internal static object ReadRequest(ForwardedCommand command, JsonTypeInfo contract) =>
        (command.HasNoMessageId || FindIgnoredId(contract) is not { } name
            ? JsonSerializer.Deserialize(command.Body.Span, contract)
            : ReadWithId(command, name, contract))
        ?? throw new JsonException($"The body is null, and a {contract.Type.Name} is expected.", "$", 0, 0);

    internal static CatgaResult<byte[]> WriteResponse(
        Guid commandId, object? response, Type type, JsonSerializerOptions json)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(response, json.GetTypeInfo(type));
        }
        catch (Exception failure) when (failure is NotSupportedException or JsonException)
        {
            return ClusterErrors.OutcomeUnknown(
                commandId, $"The handler has succeeded, but its response cannot be sent as JSON. {failure.Message}");
        }
    }

    /// <summary>Finds the name of the id if [JsonIgnore] keeps it out of the body. It can still be read.</summary>
    private static string? FindIgnoredId(JsonTypeInfo contract) =>
        contract.Type.IsAssignableTo(typeof(IIdentified))
            ? contract.Properties.FirstOrDefault(static member => member is
                {
                    Get: null,
                    Set: not null,
                    AttributeProvider: PropertyInfo { Name: nameof(IIdentified.MessageId) },
                })?.Name
            : null;

    private static object? ReadWithId(ForwardedCommand command, string name, JsonTypeInfo contract)
    {
        var body = JsonNode.Parse(command.Body.Span);
        if (body is JsonObject members)
            members[name] = command.CommandId;
        return body.Deserialize(contract);
    }
}
