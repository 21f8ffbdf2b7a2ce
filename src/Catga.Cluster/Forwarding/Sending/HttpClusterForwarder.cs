using System.Diagnostics;
using Catga.Cluster.Forwarding.Values;
using Catga.Cluster.Leadership;
using Catga.Cluster.Telemetry;
using Catga.Execution;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Forwards requests to the leader or to an owner as JSON over HTTP.</summary>
internal sealed class HttpClusterForwarder(
    IClusterCoordinator coordinator,
    CommandSender sender,
    CommandSerializer serializer,
    StoredReplyFinder replies,
    CommandCallerResolver caller,
    IOptions<RaftClusterConfiguration> cluster,
    SerializationLossCheck values,
    TimeProvider clock)
    : IClusterForwarder, IHasForwardabilityValidator
{
    // Heartbeats and the renewals of locks are smaller, and must not be refused.
    private const int SmallCommandBytes = 4_096;

    private long _bytesInFlight;

    public IForwardabilityValidator Check => values;

    public Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
        TRequest request, string leaderEndpoint, CancellationToken cancellationToken = default)
        where TRequest : IRequest<TResponse> =>
        SendAsync<TResponse>(request, new(leaderEndpoint), context: null, cancellationToken);

    public Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
        TRequest request, string leaderEndpoint, CommandContext context, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
    {
        ArgumentNullException.ThrowIfNull(context);
        return SendAsync<TResponse>(request, new(leaderEndpoint), context, cancellationToken);
    }

    /// <summary>Forwards a request to any destination.</summary>
    public async Task<CatgaResult<TResponse>> SendAsync<TResponse>(
        object request, Destination destination, CommandContext? context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        context ??= CommandContext.Of(request, cluster.Value.Forwarding.Timeout, caller, clock, isDirectSend: true);
        if (serializer.Write(request, typeof(TResponse), context, out ForwardedCommand? command) is { } refusal)
            return refusal;

        // A custom transport has one response for each request, so it cannot report that a command is still running.
        command!.HasNoDeadline &= destination.Transport is null;
        if (destination.Owner is { } route)
            (command.Owner, command.SendId) = (route.Resource, Guid.NewGuid());
        using Activity? activity = ForwardTrace.Start(command.Message, ActivityKind.Client);
        if (activity is { IdFormat: ActivityIdFormat.W3C })
            command = command with { TraceParent = activity.Id };
        long start = clock.GetTimestamp();
        int size = command.Body.Length;
        ForwardedCommandResponse? response = null;
        try
        {
            if (Interlocked.Add(ref _bytesInFlight, size) > long.Max(MemoryBudget.OfForwarding, size)
                && size > SmallCommandBytes)
            {
                return CatgaError.Unavailable(
                    $"This node is waiting for responses to {MemoryBudget.OfForwarding >> 20} MiB of commands, which "
                    + "is an eighth of its memory. The command was not sent. Try again later.");
            }

            response = await sender.SendAsync(command, destination, cancellationToken).ConfigureAwait(false);
            return MayBeDuplicateWithoutOwner(request, command, response)
                && await replies.FindAsync<TResponse>(command, cancellationToken).ConfigureAwait(false) is { } reply
                    ? reply
                    : serializer.Read<TResponse>(command, response, WrappedMessage.In(request));
        }
        finally
        {
            Interlocked.Add(ref _bytesInFlight, -size);
            ForwardTrace.Complete(activity, response);

            // A command that this node runs itself was not forwarded.
            if (ClusterInstruments.ForwardDuration.Enabled
                && !new LeaderIsHere(command.CommandId).IsIn(response?.Error)
                && (command.Owner is null || response?.Node != coordinator.NodeId))
            {
                ClusterInstruments.ForwardDuration.Record(
                    clock.GetElapsedTime(start).TotalSeconds,
                    new(ClusterTelemetry.RequestName, command.Message),
                    new(ClusterTelemetry.Outcome, ForwardTrace.NameOf(response?.Outcome)));
            }
        }
    }

    // Only a sender that chooses the ID, or a job or a bus that repeats its command, can send a duplicate.
    private static bool MayBeDuplicateWithoutOwner(
        object request, ForwardedCommand command, ForwardedCommandResponse response) =>
        response is { Outcome: ForwardedOutcome.NotExecuted, Error.Code: ClusterErrorCodes.NoOwner }
        && ((request is IIdentified && !command.HasNoMessageId) || command.IsDelivery || command.Origin is not null);
}
