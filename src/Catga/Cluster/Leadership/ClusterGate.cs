using System.ComponentModel;
using Catga.Cluster.Forwarding;
using Catga.Execution;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Leadership;

/// <summary>Decides whether a request runs on this node or on the leader, and runs it.</summary>
/// <remarks>The behaviors behind the cluster attributes use this class. Application code does not need it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClusterGate
{
    /// <summary>
    /// The forwarder adds this key to the <see cref="Exception.Data"/> of what a handler on another node has thrown,
    /// and of a rejection before the command is sent. Such an exception reaches the caller as in one process.
    /// </summary>
    internal const string ThrownByHandler = "Catga.Cluster.ThrownByHandler";

    private const string ReturnedCommand = "returnedCommand";

    // The store can detect a leader change before the rest of this node does.
    private static readonly TimeSpan DelayAfterLeaderChange = TimeSpan.FromMilliseconds(5);

    private readonly IClusterCoordinator _coordinator;
    private readonly IClusterForwarder _forwarder;
    private readonly CommandExecutor _executor;
    private readonly CommandScope _commands;
    private readonly CommandCallerResolver _caller;
    private readonly LeaderWaitQueue _queue;
    private readonly HandlingNodes _nodes;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;

    internal ClusterGate(
        IClusterCoordinator coordinator,
        IClusterForwarder forwarder,
        CommandExecutor executor,
        CommandScope commands,
        CommandCallerResolver caller,
        LeaderWaitQueue queue,
        HandlingNodes nodes,
        TimeSpan timeout,
        TimeProvider clock,
        ILogger logger)
    {
        (_coordinator, _forwarder, _executor, _commands) = (coordinator, forwarder, executor, commands);
        (_caller, _queue, _nodes, _timeout, _clock, _logger) = (caller, queue, nodes, timeout, clock, logger);
        Check = (forwarder as IHasForwardabilityValidator)?.Check;
    }

    /// <summary>The requests that run on the owner of a key, even if their assembly asks for the leader.</summary>
    internal IReadOnlySet<Type>? RequestsForOwners { get; init; }

    internal FormerLeaderCommandCheck? FormerLeaderCommandCheck { get; init; }

    internal IForwardabilityValidator? Check { get; }

    internal IWrappedTargets? WrappedTargets { get; init; }

    /// <summary>Throws an exception that identifies the missing registration call.</summary>
    internal static ClusterGate Missing(string attribute) => throw new InvalidOperationException(
        $"A handler uses [{attribute}], but the application does not call AddCatgaCluster(). Add this call where you "
        + "register the services.");

    /// <summary>The forwarder returns this error when this node has become the leader in the meantime.</summary>
    /// <remarks>It contains the command ID, because a handler may return an error with the same code.</remarks>
    internal static CatgaError LeaderIsHere(Guid commandId) => ClusterErrors.NotLeader(null) with
    {
        Details = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            [ReturnedCommand] = [commandId.ToString()],
        },
    };

    /// <summary>Recognizes <see cref="LeaderIsHere"/>, also if a decorator of the forwarder has copied it.</summary>
    internal static bool IsReturned(CatgaError? error, Guid commandId) =>
        error?.Details?.GetValueOrDefault(ReturnedCommand) is [var id] && id == commandId.ToString();

    /// <summary>
    /// Passes a request on if it was admitted before. Otherwise, the leader has to handle it.
    /// <paramref name="canForward"/> says whether another node can handle the request if this one does not lead.
    /// </summary>
    internal ValueTask<CatgaResult<TResponse>> HandleAsync<TRequest, TResponse, TNext>(
        TRequest request, TNext next, bool canForward, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (RequestsForOwners?.Contains(typeof(TRequest)) == true)
            return next.InvokeAsync(request, cancellationToken);

        if (_commands.Running is { Leadership: { } leadership } running)
        {
            WrappedMessage? wrapped = WrappedMessage.In(request);
            Type type = wrapped?.MessageType ?? typeof(TRequest);
            bool isItself = running.MessageType == type && running.Is(wrapped?.Message ?? request);
            bool isLost = leadership.Lost.IsCancellationRequested;
            if (!isLost && (isItself || BelongsTo(running, type, cancellationToken)))
                return next.InvokeAsync(request, cancellationToken);

            // The command's origin retries it, so a request forwarded from here would take effect twice.
            bool isPartOfIt = canForward && _commands.Context.Transaction is not null && !running.HasCertainResult;
            if (isLost && (isItself || isPartOfIt))
                return ValueTask.FromCanceled<CatgaResult<TResponse>>(leadership.Lost);
        }

        // If a handler sends the request, it can change data even if the handler's own transaction does not commit.
        _commands.Running?.Reach(CommandProgress.MayHaveChangedData);
        return HandleOnLeaderAsync<TRequest, TResponse, TNext>(request, next, canForward, cancellationToken);
    }

    private async ValueTask<CatgaResult<TResponse>> HandleOnLeaderAsync<TRequest, TResponse, TNext>(
        TRequest request, TNext next, bool canForward, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        // Requests that leader-only work sends are never forwarded, regardless of the cluster size.
        IForwardabilityValidator? check = canForward && _commands.Leadership is null ? Check : null;
        WrappedMessage? wrapped = WrappedMessage.In(request);
        Type type = wrapped?.MessageType ?? typeof(TRequest);
        if (check?.CheckRequest(request) is { } refusal)
            return refusal;
        if (canForward && FormerLeaderCommandCheck is { } former && !(wrapped?.IsQuery ?? request is IQuery<TResponse>))
            await former.CheckAsync(type, isWrapped: wrapped is not null).ConfigureAwait(false);

        CommandContext context = CommandContext.Of(request, _timeout, _caller, _clock);
        long start = _clock.GetTimestamp();
        for (TimeSpan left = _timeout; left > TimeSpan.Zero; left = _timeout - _clock.GetElapsedTime(start))
        {
            ClusterStatus status = _coordinator.Status;
            if (FindLeadership(status) is { } leadership)
            {
                _nodes.Record(status.NodeId);
                long begun = _clock.GetTimestamp();
                CommandOutcome<TResponse> outcome = await _executor.RunAsync(
                    new(context, type, leadership) { Request = wrapped?.Message ?? request },
                    static (state, token) => state.next.InvokeAsync(state.request, token),
                    (next, request), cancellationToken).ConfigureAwait(false);
                check?.CheckLocalRun(type, wrapped, outcome.Result, _clock.GetElapsedTime(begun));
                bool isRepeated =
                    outcome.End == CommandOutcomeKind.Unknown && canForward && request is IIdempotentRequest;
                if (outcome.End != CommandOutcomeKind.NothingDone && !isRepeated)
                    return outcome.Result;
                if (_coordinator.Status.IsSelf)
                    await Task.Delay(DelayAfterLeaderChange, _clock, cancellationToken).ConfigureAwait(false);
            }
            else if (status.IsStateLost)
            {
                return ClusterErrors.StateLost();
            }
            else if (!canForward)
            {
                return ClusterErrors.NotLeader(status.LeaderEndpoint);
            }
            else if (status.LeaderEndpoint is not { } leader)
            {
                if (await _queue.WaitAsync(left, cancellationToken).ConfigureAwait(false) is null)
                    return ClusterErrors.NoLeader(status.NoLeaderReason);
            }
            else if (!status.IsSelf)
            {
                CatgaResult<TResponse> result = await SendAsync<TRequest, TResponse>(
                    request, leader, context with { Timeout = left }, cancellationToken).ConfigureAwait(false);
                if (!IsReturned(result.Error, context.CommandId))
                    return result;
            }
        }

        return ClusterErrors.NoLeader("The leader changed repeatedly.");
    }

    /// <summary>Whether the handler of an admitted command has sent a request that shares its admission.</summary>
    private bool BelongsTo(RunningCommand running, Type messageType, CancellationToken cancellationToken) =>
        running.Cancelled == cancellationToken
        || (running.Progress == CommandProgress.Admitted
            && (running.MessageType == messageType || (IsWrapped(running.MessageType) && IsWrapped(messageType))));

    private bool IsWrapped(Type? message) => message is not null && WrappedTargets?.IsWrapped(message) == true;

    /// <summary>Returns this node's term. During a hand-over, only commands from running work get one.</summary>
    private LeadershipTerm? FindLeadership(ClusterStatus status) =>
        (status.LeadershipTerm ?? (status.LeaderEndpoint is null ? _commands.Leadership : null))
            is { Lost.IsCancellationRequested: false } leadership
            ? leadership
            : null;

    private async ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        TRequest request, string leaderEndpoint, CommandContext context, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
    {
        try
        {
            return await _forwarder
                .ForwardAsync<TRequest, TResponse>(request, leaderEndpoint, context, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception failure)
            when (!failure.Data.Contains(ThrownByHandler)
                && (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested))
        {
            Type type = WrappedMessage.In(request)?.MessageType ?? typeof(TRequest);
            ClusterLog.ForwarderFailed(_logger, failure, type.Name, context.CommandId, leaderEndpoint);
            return ClusterErrors.OutcomeUnknown(context.CommandId, "The forwarder failed.");
        }
    }
}
