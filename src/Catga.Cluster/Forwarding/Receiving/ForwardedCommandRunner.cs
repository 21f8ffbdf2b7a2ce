using System.Diagnostics;
using System.Text.Json;
using Catga.Cluster.Forwarding.Values;
using Catga.Execution;
using Catga.Messaging;
using Catga.Redelivery;
using Catga.Startup;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Passes each command from another node to the executor once, and creates its response.</summary>
internal sealed class ForwardedCommandRunner(
    CommandExecutor executor,
    IHttpContextAccessor http,
    IHostEnvironment environment,
    IClusterCoordinator coordinator,
    CommandTargets targets,
    OwnedKeys owned,
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<MessageSerializerOptions> messageOptions,
    ForwardedExceptionSerializer exceptions,
    VersionMismatchReporter versions,
    SerializationLossCheck lossCheck,
    TimeProvider clock,
    ILogger<ForwardedCommandRunner> logger,
    IRecordsReplies? transactions = null,
    RuntimeWarnings? runtimeWarnings = null,
    IWrappedTargets? wrapped = null)
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly JsonSerializerOptions _json = messageOptions.Value.Json;
    private readonly Lock _lock = new();
    private readonly ResponseCache _answersOfThisNode = new(term: 0, cluster.Value.Forwarding, clock);
    private readonly ResponseCache _answersOfOwners = new(term: 0, cluster.Value.Forwarding, clock);
    private readonly ForwardedResponseFactory _factory = new(environment, exceptions, logger);
    private ResponseCache? _cache;
    private int _runningCount;

    /// <summary>Runs a command, or returns its recorded response if it has already run.</summary>
    /// <param name="command">The command.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the command.</param>
    public async Task<ForwardedCommandResponse> RunAsync(ForwardedCommand command, CancellationToken cancellationToken)
    {
        _ = ActivityContext.TryParse(
            command.TraceParent, command.TraceState, isRemote: true, out ActivityContext cause);
        Activity.Current = null; // The HTTP request belongs to the trace of one command, and carries many.
        using Activity? activity = ForwardTrace.Start(command.Message, ActivityKind.Server, cause);
        using Activity? unrecorded =
            activity is null ? MessageTrace.PassOn(command.TraceParent, command.TraceState) : null;
        ForwardedCommandResponse? answer = null;
        try
        {
            return answer = await RunWithinLimitsAsync(command, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            ForwardTrace.Complete(activity, answer);
        }
    }

    /// <summary>Runs a command of this node itself, as if another node had sent it.</summary>
    public Task<ForwardedCommandResponse> RunOwnAsync(ForwardedCommand command, CancellationToken cancellationToken)
    {
        // The HTTP context of the command must not replace that of the request which is being handled here.
        using (ExecutionContext.SuppressFlow())
            return Task.Run(() => RunAsync(command, cancellationToken), cancellationToken);
    }

    /// <summary>Requires the leader to record the reply, if the command's handler supports that.</summary>
    public ForwardedCommand RequireRecordedReply(ForwardedCommand command, ClusterStatus status) =>
        RecordsAnswers(targets.FindForwarded(command.Message))
            ? command with { RecordedSince = status.CommitIndex }
            : command;

    /// <summary>Creates the HTTP context in which the services of a command find the sender's user.</summary>
    public static HttpContext CreateHttpContext(
        ForwardedCommand command, IServiceProvider services, CancellationToken cancellationToken) =>
        new DefaultHttpContext
        {
            RequestServices = services,
            RequestAborted = cancellationToken,
            User = command.User?.ToPrincipal() ?? new(),
        };

    private bool RecordsAnswers(CommandTarget? target) => target?.IsTransactional == true && transactions is not null;

    private async ValueTask<ForwardedCommandResponse> RunWithinLimitsAsync(
        ForwardedCommand command, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _runningCount) > _options.MaxConcurrentRequests)
            {
                return ForwardedCommandResponse.NotExecuted(CatgaError.Unavailable(
                    $"The node is already running {_options.MaxConcurrentRequests} forwarded requests, which is the "
                    + "limit set by Cluster:Forwarding:MaxConcurrentRequests."), mayRetry: true);
            }

            if (command.Recipient is { } recipient && recipient != coordinator.NodeId)
            {
                CatgaError error = CatgaError.Unavailable(
                    $"The address of the node {recipient} leads to the node {coordinator.NodeId}. Nothing was done.");
                return ForwardedCommandResponse.NotExecuted(error) with { Node = coordinator.NodeId };
            }

            ForwardedCommandResponse answer = await FindOrRunAsync(command, cancellationToken).ConfigureAwait(false);
            return answer.Value?.Length > _options.MaxReplyBytes
                ? ForwardedCommandResponse.Unknown(command, $"The response is {answer.Value.Value.Length} bytes, but "
                    + $"Cluster:Forwarding:MaxReplyBytes allows {_options.MaxReplyBytes}.") with { IsFinal = true }
                : answer;
        }
        finally
        {
            Interlocked.Decrement(ref _runningCount);
        }
    }

    private async ValueTask<ForwardedCommandResponse> FindOrRunAsync(
        ForwardedCommand command, CancellationToken cancellationToken)
    {
        CommandTarget? target = FindTarget(ref command);
        if (command.Owner is not null && target?.NeedsOwner != true)
            return ForwardedCommandResponse.NotExecuted(ClusterErrors.UnknownMessage(command.AsSent().Message));
        if (target is null)
            return ForwardedCommandResponse.NotExecuted(ClusterErrors.UnknownMessage(command.Message));
        if (command.Body.Length > _options.MaxRequestBytes
            && command.Delivery is null && !target.Type.IsAssignableTo(typeof(ICarriesMessage)))
        {
            return ForwardedCommandResponse.NotExecuted(ClusterErrors.TooLarge(
                command.Message, _options.MaxRequestBytes, "Cluster:Forwarding:MaxRequestBytes"));
        }

        if (FindStarted(command, target) is { } begun)
            return await begun.Answer.WaitAsync(cancellationToken).ConfigureAwait(false);

        ClusterStatus status = coordinator.Status;
        KeyOwnershipSession? owner = command.Owner is { } resource ? owned.Find(resource) : null;
        if (owner is null && command.Owner is { } held && owned.FindRefusal(held) is { } refusal)
            return refusal;
        if (command.Owner is null ? status.LeadershipTerm is null && !command.IsForThisNode : owner is null)
            return ForwardedResponseFactory.Redirect(command, status);

        object message;
        try
        {
            JsonSerializerOptions json = target.IsInternal ? messageOptions.Value.InternalJson : _json;
            message = ForwardedPayloadSerializer.ReadRequest(command, json.GetTypeInfo(target.Type));
        }
        catch (JsonException failure)
        {
            return ForwardedCommandResponse.NotExecuted(CatgaError.Invalid(
                $"The body is not a valid {target.Type.Name}: at {failure.Path ?? "$"}, {failure.Message}"));
        }
        catch (NotSupportedException failure)
        {
            return ForwardedCommandResponse.NotExecuted(CatgaError.Invalid(
                $"{target.Type.Name} cannot be read from JSON: {failure.Message}"));
        }

        IReadOnlyList<string>? differences = versions.CompareReceived(command.Message, target.Type, command.Body.Span);
        if (differences is not null && (command.RefusesLostValues || lossCheck.RefusesLostValues(target.Type)))
            return ForwardedCommandResponse.NotExecuted(VersionMismatchReporter.Refuse(command.Message, differences));

        ForwardedCommandResponse answer =
            await RunOnceAsync(command, target, message, status, owner, cancellationToken).ConfigureAwait(false);
        if (differences is null)
            return answer;
        versions.Report(command.Message, differences);
        return answer with { Differences = differences };
    }

    /// <summary>Finds the handler of a command. A wrapper is replaced by the message that it contains.</summary>
    private CommandTarget? FindTarget(ref ForwardedCommand command)
    {
        if (wrapped?.Unwrap(command.Message, command.Body.Span) is not { } message)
            return targets.FindForwarded(command.Message);

        bool hasNoMessageId = command.HasNoMessageId || !wrapped.ForwardsContext;
        command = command with { Message = message.Name, Body = message.Body, HasNoMessageId = hasNoMessageId };
        return wrapped.Find(message.Name);
    }

    private async ValueTask<ForwardedCommandResponse> RunOnceAsync(
        ForwardedCommand command,
        CommandTarget target,
        object message,
        ClusterStatus status,
        KeyOwnershipSession? owner,
        CancellationToken cancellationToken)
    {
        // If a response is lost, the sender relies on the next leader finding the recorded reply.
        if (command.RecordedSince is not null && !RecordsAnswers(target))
            return new ForwardedCommandResponse { Outcome = ForwardedOutcome.NotRecordable, MayRetry = true };

        ReceivedCommand received = new(target, command.ToContext(), command.Body.Span)
        {
            Leadership = target.NeedsLeader ? status.LeadershipTerm : null,
            Owner = owner,
            History = command.RecordedSince is { } since ? new(since) : null,
            MayHaveRun = command.BegunTerm is not null,
        };
        ResponseCache cache = owner is not null ? _answersOfOwners
            : command.IsForThisNode ? _answersOfThisNode
            : AnswersOf(status.Term);
        if (cache.TryBegin(command, received.Key, out CachedResponse? cached))
            _ = CompleteAsync(received, message, command, cached!, cache);
        else if (cached is null)
            return ForwardedCommandResponse.Unknown(
                command, "An earlier attempt may have run; this node has no record of it.");
        else if (!cached.Key.Digest.Span.SequenceEqual(received.Key.Digest.Span))
            return ForwardedCommandResponse.NotExecuted(ClusterErrors.IdReused(command.Message));
        else if (cached is { Answer.IsCompleted: true, IsFinal: false })
            WarnOfRepeatedFailure(command, target);
        return await cached!.Answer.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    // Only warn, because existing programs may rely on a leader or a single node returning the recorded failure.
    private void WarnOfRepeatedFailure(ForwardedCommand command, CommandTarget target)
    {
        if (command is { SendId: null, BegunTerm: null, RecordedSince: null, Delivery: null } && !target.IsInternal)
        {
            runtimeWarnings?.Warn(
                WarningCode.FailureRepeated,
                $"{target.Type.Name} was resent with the same ID after an exception or a transient error. Its handler "
                + "has no transaction, so this node returns the recorded failure during Cluster:Forwarding:ReplyWindow "
                + "and does not run the handler. To try again, use a new ID, or give the handler a transaction.");
        }
    }

    // A node finishes its commands when it hands over. Unless a transaction records the reply, only this node has it.
    private CachedResponse? FindStarted(ForwardedCommand command, CommandTarget target) =>
        command is { BegunTerm: not null, RecordedSince: null, IsForThisNode: false }
            ? (command.Owner is null ? Volatile.Read(ref _cache) : _answersOfOwners)
                ?.Find(command, new ReceivedCommand(target, command.ToContext(), command.Body.Span).Key)
            : null;

    // Not canceled with the request: the sender may have lost the connection, and may retry to get the response.
    private async Task CompleteAsync(
        ReceivedCommand received, object message, ForwardedCommand command, CachedResponse cached, ResponseCache cache)
    {
        CommandOutcome<byte[]> outcome = received is { Target.NeedsLeader: true, Leadership: null }
            ? new(CommandOutcomeKind.NothingDone, RunningCommand.LeaderChanged)
            : await executor.ExecuteAsync(
                received,
                (services, token) => SendAsync(received.Target, message, command, cached, services, token),
                CancellationToken.None).ConfigureAwait(false);
        if (outcome.End == CommandOutcomeKind.NothingDone)
        {
            // Another attempt may run it.
            cache.Withdraw(cached, ForwardedResponseFactory.Redirect(command, coordinator.Status));
            return;
        }

        ForwardedCommandResponse answer =
            _factory.Describe(command, outcome, received.Owner) with { Node = coordinator.NodeId };

        // A queue repeats a failed message with the same ID, and so does a bus if the handler has a transaction.
        bool isRepeated = command.IsDelivery || (command.Delivery is not null && received.History is not null);
        if (message is IIdempotentRequest || (isRepeated && answer.Outcome == ForwardedOutcome.Failed))
            cache.Withdraw(cached, answer);
        else if (received.History is null && command.SendId is not null && !cached.IsFinal)
            cache.CompleteSends(cached, answer);
        else if (received.History is null)
            cache.Complete(cached, answer);
        else if (!received.MayHaveRun || outcome.IsCertain)
            cache.Withdraw(cached, answer); // If the command has changed anything, the transaction has recorded it.
        else
            cache.Withdraw(cached, ForwardedCommandResponse.Unknown(
                command, "An earlier attempt may have run, and this attempt's response could not be recorded."));
    }

    /// <summary>Sends the command with an HTTP context that has the sender's user.</summary>
    private async ValueTask<CatgaResult<byte[]>> SendAsync(
        CommandTarget target,
        object message,
        ForwardedCommand command,
        CachedResponse cached,
        IServiceProvider services,
        CancellationToken cancellationToken)
    {
        http.HttpContext = CreateHttpContext(command, services, cancellationToken);
        try
        {
            CatgaResult<object?> result =
                await target.SendAsync(services, message, cancellationToken).ConfigureAwait(false);

            // If this node has forwarded the command to an owner, the handler's exception arrives as an error.
            CatgaError? error = command.SendId is null ? result.Error : target.FindError(result);
            cached.IsFinal = RedeliveryPolicy.IsReusable(error);

            // A response may still need the services of its scope while it is serialized.
            if (!result.IsSuccess)
                return result.Error;
            if (command.Origin is null)
                lossCheck.CheckResponse(target.Type, result.Value, target.ResponseType);
            return ForwardedPayloadSerializer.WriteResponse(
                command.CommandId, result.Value, target.ResponseType, _json);
        }
        finally
        {
            http.HttpContext = null;
        }
    }

    private ResponseCache AnswersOf(long term)
    {
        lock (_lock)
        {
            return _cache is { } known && known.Term >= term
                ? known
                : _cache = new ResponseCache(term, _options, clock);
        }
    }
}
