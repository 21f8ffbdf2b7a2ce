using Catga.Cluster.Forwarding;
using Catga.Execution;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Leadership;

/// <summary>Decides whether a request runs on this node or on the leader, and runs it.</summary>
internal sealed class ClusterGate : IClusterGate
{
    // The store can detect a leader change before the rest of this node does.
    private static readonly TimeSpan DelayAfterLeaderChange = TimeSpan.FromMilliseconds(5);

    private readonly IClusterCoordinator _coordinator;
    private readonly IClusterForwarder _forwarder;
    private readonly CommandExecutor _executor;
    private readonly CommandScope _commands;
    private readonly CommandCallerResolver _caller;
    private readonly LeaderWaitQueue _queue;
    private readonly HandlingNodes _nodes;
    private readonly LeaderCommandScopes _scopes;
    private readonly ILocalReplyCache _replies;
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
        LeaderCommandScopes scopes,
        ILocalReplyCache replies,
        TimeSpan timeout,
        TimeProvider clock,
        ILogger logger)
    {
        (_coordinator, _forwarder, _executor, _commands) = (coordinator, forwarder, executor, commands);
        (_caller, _queue, _nodes, _timeout, _clock, _logger) = (caller, queue, nodes, timeout, clock, logger);
        (_scopes, _replies) = (scopes, replies);
        Check = (forwarder as IHasForwardabilityValidator)?.Check;
    }

    /// <summary>The requests that run on the owner of a key, even if their assembly asks for the leader.</summary>
    internal IReadOnlySet<Type>? RequestsForOwners { get; init; }

    internal IForwardabilityValidator? Check { get; }

    internal IWrappedTargets? WrappedTargets { get; init; }

    public ValueTask<CatgaResult<TResponse>> HandleAsync<TRequest, TResponse, TNext>(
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

            // The next leader can run a command whose handler has not begun, as after a rollback.
            if (isItself && isLost && !running.HasPassedGate)
                running.Reach(CommandProgress.InTransaction);
            running.HasPassedGate |= isItself;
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

    private ValueTask<CatgaResult<TResponse>> HandleOnLeaderAsync<TRequest, TResponse, TNext>(
        TRequest request, TNext next, bool canForward, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        WrappedMessage? wrapped = WrappedMessage.In(request);
        Type type = wrapped?.MessageType ?? typeof(TRequest);
        bool isQuery = wrapped?.IsQuery ?? request is IQuery<TResponse>;

        // Each send of a request that runs again gets a new ID, by which the leader detects only a follower's resends.
        IIdentified? identified = isQuery ? null : WrappedMessage.FindIdentified(request);
        bool keepsId = identified is not null && !_replies.RunsAgain(type);
        var context = CommandContext.Of(keepsId ? request : null, _timeout, _caller, _clock);
        GatedSend<TRequest, TNext> send = new(request, next, wrapped, type, context, canForward)
        {
            HasId = keepsId && identified!.MayBeRepeated,
        };

        // An invalid tenant must throw here. In the forwarder, its exception would become an unknown outcome.
        _ = _commands.Context.RequestTenant?.Id;

        // A former leader must still be able to release its locks.
        bool isInternal = _scopes.IsInternal(type);
        LeaderWork? work = isInternal ? null : _commands.ActiveLeaderWork;
        if (work is not null && !isQuery)
            return RunInTermAsync<TRequest, TResponse, TNext>(send, work, cancellationToken);
        if (!canForward || isInternal || work is not null)
            return RouteAsync<TRequest, TResponse, TNext>(send, check: null, cancellationToken);

        // A command that a follower would forward shares nothing with its sender on the leader either.
        bool isSeparate = _commands.Context.Transaction is null && !(_commands.Running is { } running
            && running.MessageType == type && running.Is(wrapped?.Message ?? request));
        return RouteAsync<TRequest, TResponse, TNext>(send with { IsSeparate = isSeparate }, Check, cancellationToken);
    }

    // The commands of leader-only work are never forwarded, because the next leader cannot tell that they are late.
    private async ValueTask<CatgaResult<TResponse>> RunInTermAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, LeaderWork work, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (await work.CheckAsync().ConfigureAwait(false) is { } fenced)
            return fenced;

        _nodes.Record(_coordinator.NodeId);
        CommandOutcome<TResponse> outcome = await RunAsync<TRequest, TResponse, TNext>(
            send, work.Term, record: null, cancellationToken).ConfigureAwait(false);
        return outcome.End == CommandOutcomeKind.NothingDone ? work.Refuse() : outcome.Result;
    }

    private async ValueTask<CatgaResult<TResponse>> RouteAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, IForwardabilityValidator? check, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        (TRequest request, _, WrappedMessage? wrapped, Type type, CommandContext context, bool canForward) = send;
        if (check?.CheckRequest(request) is { } refusal)
            return refusal;

        long start = _clock.GetTimestamp();
        for (TimeSpan left = _timeout; left > TimeSpan.Zero; left = _timeout - _clock.GetElapsedTime(start))
        {
            ClusterStatus status = _coordinator.Status;
            if (FindLeadership(status) is { } leadership)
            {
                _nodes.Record(status.NodeId);
                long begun = _clock.GetTimestamp();
                CommandOutcome<TResponse> outcome = send is { IsSeparate: true, HasId: true }
                    ? await RunOnceAsync<TRequest, TResponse, TNext>(send, leadership, cancellationToken)
                        .ConfigureAwait(false)
                    : await RunAsync<TRequest, TResponse, TNext>(send, leadership, record: null, cancellationToken)
                        .ConfigureAwait(false);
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
                if (!new LeaderIsHere(context.CommandId).IsIn(result.Error))
                    return result;
            }
        }

        return ClusterErrors.NoLeader("The leader changed repeatedly.");
    }

    private ValueTask<CommandOutcome<TResponse>> RunOnceAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send, LeadershipTerm term, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse> => _replies.RunOnceAsync(
            send.Request,
            send.Context,
            term.Term,
            record => RunAsync<TRequest, TResponse, TNext>(send, term, record, cancellationToken),
            cancellationToken);

    private ValueTask<CommandOutcome<TResponse>> RunAsync<TRequest, TResponse, TNext>(
        GatedSend<TRequest, TNext> send,
        LeadershipTerm term,
        DeduplicationContext? record,
        CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse> => _executor.RunAsync(
            new(send.Context, send.Type, term)
            {
                Request = send.Wrapped?.Message ?? send.Request,
                Deduplication = record,
            },
            static (state, token) => state.Scopes?.SendAsync<TRequest, TResponse>(state.Request, token)
                ?? state.Next.InvokeAsync(state.Request, token),
            (send.Next, send.Request,
                Scopes: send.IsSeparate && _scopes.IsNeeded(send.Type, send.Wrapped) ? _scopes : null),
            cancellationToken);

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
            when (!ThrownByHandler.IsMarked(failure)
                && (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested))
        {
            Type type = WrappedMessage.In(request)?.MessageType ?? typeof(TRequest);
            ClusterLog.ForwarderFailed(_logger, failure, type.Name, context.CommandId, leaderEndpoint);
            return ClusterErrors.OutcomeUnknown(context.CommandId, "The forwarder failed.");
        }
    }
}
