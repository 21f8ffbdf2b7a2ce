using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Receiving;
using Catga.Execution;
using Catga.Messaging;
using Catga.Messaging.Values;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Finds the handler of a command from another node, and deserializes its message.</summary>
internal sealed class ForwardedCommandReader(
    CommandTargets targets,
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<MessageSerializerOptions> messageOptions,
    IWrappedTargets? wrapped = null)
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly MessageSerializerOptions _messages = messageOptions.Value;

    /// <summary>Finds the handler of a command. A wrapper can be replaced by its message.</summary>
    public CatgaResult<CommandTarget> FindTarget(ref ForwardedCommand command)
    {
        CommandTarget? target = Unwrap(ref command);
        if (command.Owner is not null && target?.NeedsOwner != true)
        {
            return new CatgaError(
                ClusterErrorCodes.UnknownMessage,
                $"{command.Message} has [ForwardToOwner], but the owner runs a version of the application without it. "
                + "Nothing was done; retry after that node is updated.");
        }

        if (target is null)
            return ClusterErrors.UnknownMessage(command.Message);
        return CommandSize.Fits(command.Body.Span, _options.MaxRequestBytes)
            || command.Delivery is not null || target.Type.IsAssignableTo(typeof(ICarriesMessage))
            ? target
            : CommandSize.Refuse(command.Message, _options.MaxRequestBytes);
    }

    /// <summary>Reads the message, either whole or not at all.</summary>
    public CatgaResult<object> Read(ForwardedCommand command, CommandTarget target)
    {
        try
        {
            return CatgaResult<object>.Success(Deserialize(command, target));
        }
        catch (UnreadableValueException failure)
        {
            return new CatgaError(
                ClusterErrorCodes.UnknownMessage,
                $"The {command.Receiver} has another release of {command.Message}. "
                + $"Nothing was done; retry after all nodes are updated. {failure.Message}");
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
    }

    private CommandTarget? Unwrap(ref ForwardedCommand command)
    {
        if (wrapped?.Unwrap(command.Message, command.Body.Span) is not { } inner)
            return targets.FindForwarded(command.Message);

        command = command with { Message = inner.Name, Body = inner.Body };
        return wrapped.Find(inner.Name);
    }

    private object Deserialize(ForwardedCommand command, CommandTarget target)
    {
        JsonTypeInfo contract = (target.IsInternal ? _messages.InternalJson : _messages.Json).GetTypeInfo(target.Type);

        // [JsonIgnore] omits the id from the body, so it is added back before deserialization.
        ReadOnlySpan<byte> body = command.Body.Span;
        object? message =
            !command.HasNoMessageId && IdentifiedMessageReader.FindId(contract) is { Get: null, Set: not null } id
                ? JsonSerializer.Deserialize(
                    IdentifiedMessageReader.AddId(
                        _messages.Values.Adapt(body, command.Notes, contract), id, command.CommandId),
                    contract)
            : target.IsInternal ? JsonSerializer.Deserialize(body, contract)
            : _messages.Values.Read(body, command.Notes, contract, ValueRole.Message);
        return message
            ?? throw new JsonException($"The body is null, but a {contract.Type.Name} was expected.", "$", 0, 0);
    }
}
