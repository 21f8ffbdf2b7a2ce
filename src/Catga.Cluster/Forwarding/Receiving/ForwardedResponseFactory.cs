using System.Text.Json;
using Catga.Cluster.Forwarding.Values;
using Catga.Execution;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Converts the outcome of a forwarded command into the response for its sender.</summary>
internal sealed class ForwardedResponseFactory(
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<MessageSerializerOptions> messageOptions,
    ForwardedExceptionSerializer exceptions,
    SerializationLossCheck lossCheck,
    ILogger<ForwardedCommandRunner> logger,
    IHostEnvironment? environment = null)
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly MessageSerializerOptions _messages = messageOptions.Value;

    public ForwardedCommandResponse Overloaded(bool mayRetry) => ForwardedCommandResponse.NotExecuted(
        CatgaError.Unavailable(
            $"The node is already running {_options.MaxConcurrentRequests} forwarded requests, which is the limit set "
            + "by Cluster:Forwarding:MaxConcurrentRequests. The command was not executed."),
        mayRetry);

    public static ForwardedCommandResponse WrongNode(string recipient, string node) =>
        ForwardedCommandResponse.NotExecuted(CatgaError.Unavailable(
            $"The address of the node {recipient} leads to the node {node}. Nothing was done.")) with { Node = node };

    /// <summary>Rejects a command that another node must run.</summary>
    public static ForwardedCommandResponse Redirect(ForwardedCommand command, ClusterStatus view)
    {
        if (command.Owner is not null)
        {
            return ForwardedCommandResponse.NotExecuted(
                ClusterErrors.NoOwner($"{view.NodeId} no longer owns the key, or its keyed task is not running."),
                mayRetry: true);
        }

        CatgaError error = view switch
        {
            { IsSelf: true } => ClusterErrors.NoLeader("Leadership has just changed."),
            { IsStateLost: true } => ClusterErrors.StateLost(),
            { LeaderEndpoint: null } => ClusterErrors.NoLeader(),
            _ => ClusterErrors.NotLeader(view.LeaderEndpoint),
        };
        return ForwardedCommandResponse.NotExecuted(error, mayRetry: !view.IsStateLost && !command.IsForThisNode) with
        {
            Leader = view.LeaderEndpoint,
            Term = view.Term,
        };
    }

    /// <summary>Serializes the value that a handler has returned.</summary>
    public CatgaResult<byte[]> Serialize(ForwardedCommand command, CommandTarget target, object? value)
    {
        if (command.Origin is null)
            lossCheck.CheckResponse(target.Type, value, target.ResponseType);
        try
        {
            return target.IsInternal
                ? JsonSerializer.SerializeToUtf8Bytes(value, _messages.Json.GetTypeInfo(target.ResponseType))
                : _messages.Values.WriteResponse(value, target.ResponseType);
        }
        catch (Exception failure) when (failure is NotSupportedException or JsonException)
        {
            string reason = $"The handler succeeded, but its response cannot be sent as JSON. {failure.Message}";
            return ClusterErrors.OutcomeUnknown(command.CommandId, reason);
        }
    }

    public ForwardedCommandResponse LimitSize(ForwardedCommand command, ForwardedCommandResponse response) =>
        response.Value?.Length > _options.MaxReplyBytes
            ? ForwardedCommandResponse.Unknown(command, $"The response is {response.Value.Value.Length} bytes, but "
                + $"Cluster:Forwarding:MaxReplyBytes allows {_options.MaxReplyBytes}.") with { IsFinal = true }
            : response;

    public ForwardedCommandResponse Describe(
        ForwardedCommand command, CommandOutcome<byte[]> outcome, KeyOwnershipSession? owner) => outcome switch
    {
        { Exception: { } failure } =>
            Failed(command, failure, outcome.Result.Error!, hasLostKey: owner?.IsOver == true && !outcome.IsCertain),
        { End: CommandOutcomeKind.TimedOut } =>
            ForwardedCommandResponse.Unknown(command, $"The handler exceeded {command.Limit}."),
        { End: CommandOutcomeKind.Unknown } =>
            new() { Outcome = ForwardedOutcome.Unknown, Error = outcome.Result.Error },
        { Result.Error: { } error } => new() { Outcome = ForwardedOutcome.Failed, Error = error },
        _ => new() { Outcome = ForwardedOutcome.Succeeded, Value = outcome.Result.Value },
    };

    private ForwardedCommandResponse Failed(
        ForwardedCommand command, Exception failure, CatgaError error, bool hasLostKey)
    {
        string? name = null;
        ReadOnlyMemory<byte> data = default;
        bool isForwarded = false;
        try
        {
            isForwarded = exceptions.TryWrite(failure, command.Rethrows, out name, out data);
        }
        catch (Exception unwritable) when (unwritable is not OutOfMemoryException)
        {
            // The application's conversion has thrown, and the sender still needs a response.
            failure = new AggregateException("The exception cannot be forwarded.", failure, unwritable);
        }

        if (!isForwarded)
            ForwardingLog.HandlerFailed(logger, failure, command.Message, command.CommandId);

        // A closed socket or an ended database session interrupts a handler with a driver-specific exception.
        if (hasLostKey && !isForwarded && error.Code == CatgaErrorCodes.HandlerFailed)
            return ForwardedCommandResponse.Unknown(command, "The owner lost its key while the handler ran.");

        // Without an origin, the response may reach a client, which must not see the details of the exception.
        return new ForwardedCommandResponse
        {
            Outcome = ForwardedOutcome.Failed,
            Exception = name,
            Value = isForwarded ? data : (ReadOnlyMemory<byte>?)null,
            Error = command.Origin is not null ? error : new(error.Code, environment?.IsDevelopment() == true
                ? failure.ToString()
                : $"The handler failed. See the {command.Receiver}'s log for details."),
        };
    }
}
