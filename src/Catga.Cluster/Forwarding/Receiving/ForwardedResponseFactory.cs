using Catga.Execution;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Converts the outcome of a forwarded command into the response for its sender.</summary>
internal sealed class ForwardedResponseFactory(
    IHostEnvironment environment, ForwardedExceptionSerializer exceptions, ILogger logger)
{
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
        bool isRegistered = exceptions.TryWrite(failure, out string? name, out ReadOnlyMemory<byte> data);
        if (!isRegistered)
            ForwardingLog.HandlerFailed(logger, failure, command.Message, command.CommandId);

        // A closed socket or an ended database session interrupts a handler with a driver-specific exception.
        if (hasLostKey && !isRegistered && error.Code == CatgaErrorCodes.HandlerFailed)
            return ForwardedCommandResponse.Unknown(command, "The owner lost its key while the handler ran.");

        // Without an origin, the response may reach a client, which must not see the details of the exception.
        return new ForwardedCommandResponse
        {
            Outcome = ForwardedOutcome.Failed,
            Exception = name,
            Value = isRegistered ? data : (ReadOnlyMemory<byte>?)null,
            Error = command.Origin is not null ? error : new(error.Code, environment.IsDevelopment()
                ? failure.ToString()
                : $"The handler failed. See the {command.Receiver}'s log for details."),
        };
    }
}
