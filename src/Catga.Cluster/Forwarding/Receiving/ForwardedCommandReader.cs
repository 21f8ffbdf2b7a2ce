using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Forwarding.Values;
using Catga.Cluster.Receiving;
using Catga.Execution;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Finds the handler of a command from another node, and deserializes its message.</summary>
internal sealed class ForwardedCommandReader(
    CommandTargets targets,
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<MessageSerializerOptions> messageOptions,
    VersionMismatchReporter versions,
    SerializationLossCheck lossCheck,
    IWrappedTargets? wrapped = null)
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;

    /// <summary>Finds the handler of a command. A wrapper can be replaced by its message.</summary>
    public CatgaResult<CommandTarget> FindTarget(ref ForwardedCommand command)
    {
        CommandTarget? target = Unwrap(ref command);
        if (command.Owner is not null && target?.NeedsOwner != true)
            return ClusterErrors.UnknownMessage(command.AsSent().Message);
        if (target is null)
            return ClusterErrors.UnknownMessage(command.Message);
        return command.Body.Length <= _options.MaxRequestBytes
            || command.Delivery is not null || target.Type.IsAssignableTo(typeof(ICarriesMessage))
            ? target
            : ClusterErrors.TooLarge(command.Message, _options.MaxRequestBytes, "Cluster:Forwarding:MaxRequestBytes");
    }

    /// <summary>Reads the message, and finds the members in which the sender's version of its type differs.</summary>
    public CatgaResult<object> Read(
        ForwardedCommand command, CommandTarget target, out IReadOnlyList<string>? differences)
    {
        differences = null;
        object message;
        try
        {
            JsonSerializerOptions json =
                target.IsInternal ? messageOptions.Value.InternalJson : messageOptions.Value.Json;
            message = Deserialize(command, json.GetTypeInfo(target.Type));
        }
        catch (JsonException failure)
        {
            return CatgaError.Invalid(
                $"The body is not a valid {target.Type.Name}: at {failure.Path ?? "$"}, {failure.Message}");
        }
        catch (NotSupportedException failure)
        {
            return CatgaError.Invalid($"{target.Type.Name} cannot be read from JSON: {failure.Message}");
        }

        differences = FindWrapped(command) is var (inner, body)
            ? versions.CompareReceived(inner.Name, inner.Type, body)
            : versions.CompareReceived(command.Message, target.Type, command.Body.Span);
        if (differences is not null && (command.RefusesLostValues || lossCheck.RefusesLostValues(target.Type)))
            return VersionMismatchReporter.Refuse(command.Message, differences);
        return CatgaResult<object>.Success(message);
    }

    /// <summary>Returns the name of a command, or of the message that it wraps.</summary>
    public string NameOf(ForwardedCommand command) => FindWrapped(command)?.Target.Name ?? command.Message;

    private CommandTarget? Unwrap(ref ForwardedCommand command)
    {
        if (wrapped?.ForwardsAsCommands != true || wrapped.Unwrap(command.Message, command.Body.Span) is not { } inner)
            return targets.FindForwarded(command.Message);

        command = command with { Message = inner.Name, Body = inner.Body };
        return wrapped.Find(inner.Name);
    }

    // Without a contract, the wrapper's handler reports the failure.
    private (CommandTarget Target, byte[] Body)? FindWrapped(ForwardedCommand command) =>
        wrapped?.Unwrap(command.Message, command.Body.Span) is { } inner && wrapped.Find(inner.Name) is { } target
        && messageOptions.Value.Json.TryGetTypeInfo(target.Type, out _)
            ? (target, inner.Body)
            : null;

    private static object Deserialize(ForwardedCommand command, JsonTypeInfo contract)
    {
        // [JsonIgnore] omits the id from the body, so it is added back before deserialization.
        ReadOnlySpan<byte> body = command.Body.Span;
        if (!command.HasNoMessageId && IdentifiedMessageReader.FindId(contract) is { Get: null, Set: not null } id)
            body = IdentifiedMessageReader.AddId(body, id, command.CommandId);
        return JsonSerializer.Deserialize(body, contract)
            ?? throw new JsonException($"The body is null, but a {contract.Type.Name} was expected.", "$", 0, 0);
    }
}
