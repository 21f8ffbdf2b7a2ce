using System.Diagnostics;
using Catga.Background;
using Catga.Cluster.Leadership;
using Catga.Execution;
using Catga.Inbox;
using Catga.Messaging;
using Catga.Redelivery;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>The steps of a command that another node has sent, in order.</summary>
/// <remarks>
/// A sender that gets no response resends its command with the same ID. The handler must not run twice, so such a
/// duplicate waits for the running command, or gets its stored reply. <see cref="ReplyStorage"/> says where that is.
/// </remarks>
internal sealed class ForwardedCommandRunner(
    ForwardedCommandReader reader,
    IClusterCoordinator coordinator,
    LeaderWaitQueue leaderWait,
    OwnedKeys owned,
    RecordedReplyPolicy recordedReplies,
    CommandExecutor executor,
    CommandCallerResolver caller,
    IHttpContextAccessor http,
    ForwardedResponseFactory responses,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock)
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly Lock _lock = new();
    private readonly ResponseCache _nodeCache = new(term: 0, cluster.Value.Forwarding, clock);
    private readonly ResponseCache _ownerCache = new(term: 0, cluster.Value.Forwarding, clock);
    private readonly SlotQueue _slots = new(cluster.Value.Forwarding.MaxConcurrentRequests, clock);
    private ResponseCache? _leaderCache;
    private int _runningCount;

    /// <summary>Returns a command's response. The token cancels the wait, but not the handler.</summary>
    public async Task<ForwardedCommandResponse> RunAsync(ForwardedCommand command, CancellationToken cancellationToken)
    {
        // 1. Continue the sender's trace, and not that of the HTTP request, which carries many commands.
        _ = ActivityContext.TryParse(
            command.TraceParent, command.TraceState, isRemote: true, out ActivityContext cause);
        Activity.Current = null;
        using Activity? activity = ForwardTrace.Start(command.Message, ActivityKind.Server, cause);
        using Activity? unrecorded =
            activity is null ? MessageTrace.PassOn(command.TraceParent, command.TraceState) : null;
        ForwardedCommandResponse? response = null;
        try
        {
            // 2. Check the recipient and the concurrency limit. When the other steps return, check the response's size.
            if (command.Recipient is { } recipient && recipient != coordinator.NodeId)
                return response = ForwardedResponseFactory.WrongNode(recipient, coordinator.NodeId);
            response = command switch
            {
                { HasNoDeadline: false } => await CountAsync(command, cancellationToken).ConfigureAwait(false),
                { BegunTerm: null } => await QueueAsync(command, cancellationToken).ConfigureAwait(false),

                // An earlier attempt can be running, and is canceled unless its sender finds it again.
                _ => await AcceptAsync(command, cancellationToken).ConfigureAwait(false),
            };
            return response = responses.LimitSize(command, response);
        }
        finally
        {
            ForwardTrace.Complete(activity, response);
        }
    }

    private async ValueTask<ForwardedCommandResponse> QueueAsync(
        ForwardedCommand command, CancellationToken cancellationToken)
    {
        if (_slots.IsOverloaded)
            return responses.Overloaded(mayRetry: false);

        await _slots.TakeAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
        try
        {
            return await AcceptAsync(command, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _slots.Release();
        }
    }

    // A command with a deadline cannot wait in that queue. The commands in it may also need this one, such as a lock.
    private async ValueTask<ForwardedCommandResponse> CountAsync(
        ForwardedCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return Interlocked.Increment(ref _runningCount) > _options.MaxConcurrentRequests
                ? responses.Overloaded(mayRetry: true)
                : await AcceptAsync(command, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _runningCount);
        }
    }

    private async ValueTask<ForwardedCommandResponse> AcceptAsync(
        ForwardedCommand command, CancellationToken cancellationToken)
    {
        // 3. Find the handler, which can unwrap a message of the Mediator library, and decide the command's kind.
        if (!reader.FindTarget(ref command).TryGetValue(out CommandTarget? target, out CatgaError? error))
            return ForwardedCommandResponse.NotExecuted(error);
        var kind = ForwardedCommandKind.Of(command);

        // 4. Respond to a resent command that this node has started, even if it is no longer the leader or the owner.
        // The command can still be running. If it has no transaction, no other node has its reply either.
        if (kind is { MayHaveRun: true, Role: not ReceiverRole.Node }
            && (kind.Role == ReceiverRole.Owner ? _ownerCache : Volatile.Read(ref _leaderCache))
                ?.Find(command, caller.KeyAsSent(new(target, command.ToContext(), command.Body))) is { } started)
        {
            return await started.WaitAsync(_options.Timeout, clock, cancellationToken).ConfigureAwait(false);
        }

        // 5. Redirect the sender if this node does not have the required role. During a hand-over, there is no other
        // leader yet. The command then waits here, where the sender's timeout does not apply.
        ClusterStatus status = coordinator.Status;
        if (kind.Role == ReceiverRole.Leader && command.HasNoDeadline
            && await leaderWait.WaitForHandOverAsync(status, cancellationToken).ConfigureAwait(false))
        {
            status = coordinator.Status;
        }

        if (kind.Role != ReceiverRole.Owner && target.NeedsLeader && status.UnconfirmedTerm is { } term)
        {
            TimeSpan limit = _options.AttemptTimeout / 2;
            status = await term.ConfirmAsync(limit, clock, cancellationToken).ConfigureAwait(false)
                ? status with { LeadershipTerm = term }
                : coordinator.Status;
        }

        KeyOwnershipSession? owner = kind.Role == ReceiverRole.Owner ? owned.Find(command.Owner!) : null;
        if (kind.Role == ReceiverRole.Owner && owner is null)
            return owned.FindRefusal(command.Owner!) ?? ForwardedResponseFactory.Redirect(command, status);
        if (kind.Role == ReceiverRole.Leader && status.LeadershipTerm is null)
            return ForwardedResponseFactory.Redirect(command, status);

        // 6. Deserialize the message, unless this release would lose or invent one of its values.
        CatgaResult<object> message = reader.Read(command, target);
        return message.IsSuccess
            ? await StartOrJoinAsync(command, kind, target, message.Value, status, owner, cancellationToken)
                .ConfigureAwait(false)
            : ForwardedCommandResponse.NotExecuted(message.Error);
    }

    private async ValueTask<ForwardedCommandResponse> StartOrJoinAsync(
        ForwardedCommand command, ForwardedCommandKind kind, CommandTarget target, object message, ClusterStatus status,
        KeyOwnershipSession? owner, CancellationToken cancellationToken)
    {
        // 7. Reject the command if its sender relies on a recorded reply, but this node's handler cannot record one.
        if (kind.Reply == ReplyStorage.Transaction && !recordedReplies.CanRecord(target))
            return new ForwardedCommandResponse { Outcome = ForwardedOutcome.NotRecordable, MayRetry = true };

        // 8. Start a new command, or join the cached one with the same ID. Then wait for its response.
        ReceivedCommand received = new(target, command.ToContext(), command.Body)
        {
            Leadership = target.NeedsLeader ? status.LeadershipTerm : null,
            Owner = owner,
            History = command.RecordedSince is { } since ? new(since) : null,
            MayHaveRun = kind.MayHaveRun,
            HasOwnLimit = !command.HasNoDeadline,
        };
        ResponseCache cache = GetCache(kind.Role, status.Term);
        InboxKey key = caller.KeyAsSent(received);
        if (cache.TryBegin(command, key, out CachedResponse? cached))
            _ = ExecuteAsync(command, kind, received, message, cached!, cache);
        return await AnswerAsync(command, key, cached, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the response of the cached command with the same ID, if it has the same content.</summary>
    public async ValueTask<ForwardedCommandResponse> AnswerAsync(
        ForwardedCommand command, InboxKey key, CachedResponse? cached, CancellationToken cancellationToken)
    {
        if (cached is null) // No transaction, and an earlier attempt was in another term or may be forgotten.
        {
            return ForwardedCommandResponse.Unknown(
                command, "An earlier attempt may have run; this node has no record of it.");
        }

        return key.CheckDigest(cached.Key.Digest.Span) is { } reused
            ? ForwardedCommandResponse.NotExecuted(reused)
            : await cached.WaitAsync(_options.Timeout, clock, cancellationToken).ConfigureAwait(false);
    }

    // Not canceled with the request: the sender may have lost the connection, and may retry to get the response.
    private async Task ExecuteAsync(
        ForwardedCommand command, ForwardedCommandKind kind, ReceivedCommand received, object message,
        CachedResponse cached, ResponseCache cache)
    {
        // 9. Run the handler. If this node loses its role before anything has changed, another node can run it.
        CommandOutcome<byte[]> outcome = received is { Target.NeedsLeader: true, Leadership: null }
            ? new(CommandOutcomeKind.NothingDone, RunningCommand.LeaderChanged)
            : await HandleAsync(command, received, message, cached).ConfigureAwait(false);
        if (outcome.End == CommandOutcomeKind.NothingDone)
        {
            cache.Complete(cached, ForwardedResponseFactory.Redirect(command, coordinator.Status), ReplyRetention.None);
            return;
        }

        // 10. Respond to the waiting attempts, and cache the response for later ones.
        ForwardedCommandResponse response =
            responses.Describe(command, outcome, received.Owner) with { Node = coordinator.NodeId };
        ReplyRetention retention =
            message is IIdempotentRequest ? ReplyRetention.None : kind.RetentionOf(response.Outcome, cached.IsFinal);
        if (retention == ReplyRetention.InTransaction && kind.MayHaveRun && !outcome.IsCertain)
        {
            response = ForwardedCommandResponse.Unknown(
                command, "An earlier attempt may have run, and this attempt's response could not be recorded.");
        }

        cache.Complete(cached, response, retention);
    }

    // The executor enforces the sender's deadline, and turns the handler's exceptions into outcomes.
    private async ValueTask<CommandOutcome<byte[]>> HandleAsync(
        ForwardedCommand command, ReceivedCommand received, object message, CachedResponse cached)
    {
        try
        {
            return await executor.ExecuteAsync(
                received,
                (services, token) => SendAsync(command, received.Target, message, cached, services, token),
                command.HasNoDeadline ? cached.Abandoned : CancellationToken.None).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return new(CommandOutcomeKind.Unknown, ClusterErrors.OutcomeUnknown(
                command.CommandId, "The handler was canceled, because its sender had stopped waiting."));
        }
    }

    /// <summary>Sends the message through the mediator, with an HTTP context that has the sender's user.</summary>
    private async ValueTask<CatgaResult<byte[]>> SendAsync(
        ForwardedCommand command, CommandTarget target, object message, CachedResponse cached,
        IServiceProvider services, CancellationToken cancellationToken)
    {
        http.HttpContext = command.ToHttpContext(services, cancellationToken);
        try
        {
            CatgaResult<object?> result =
                await target.SendAsync(services, message, cancellationToken).ConfigureAwait(false);

            // If this node has forwarded the command to an owner, the handler's exception arrives as an error.
            CatgaError? error = command.SendId is null ? result.Error : target.FindError(result);
            cached.IsFinal = RedeliveryPolicy.IsReusable(error); // False for a transient error.

            // A value may still need the services of its scope while it is serialized.
            return result.IsSuccess ? responses.Serialize(command, target, result.Value) : result.Error;
        }
        finally
        {
            http.HttpContext = null;
        }
    }

    // Each term of a leader starts with an empty cache.
    public ResponseCache GetCache(ReceiverRole role, long term)
    {
        if (role != ReceiverRole.Leader)
            return role == ReceiverRole.Owner ? _ownerCache : _nodeCache;
        lock (_lock)
            return _leaderCache is { } cache && cache.Term >= term ? cache : _leaderCache = new(term, _options, clock);
    }
}
