using Catga.Cluster.Leadership;
using Polly;
using Polly.Retry;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Sends a command to the leader or to an owner, and retries while that is safe and may help.</summary>
internal sealed class CommandSender(
    IClusterCoordinator coordinator,
    LeaderWaitQueue queue,
    LeaderChanges leaderChanges,
    ICommandTransport transport,
    LoopbackSender loopback,
    RecordedReplyPolicy recordedReplies,
    UnknownOutcomes unknown,
    HandlingNodes nodes,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    ILogger<CommandSender> logger)
{
    // The receiver cannot respond before it has the whole command.
    private const int UploadBytesPerSecond = 1024 * 1024;

    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly ResiliencePipeline<ForwardedCommandResponse> _retries =
        CreateRetries(cluster.Value.Forwarding, clock);

    /// <summary>Sends a command until its outcome is known, or its deadline has passed.</summary>
    public async ValueTask<ForwardedCommandResponse> SendAsync(
        ForwardedCommand command, Destination destination, CancellationToken cancellationToken)
    {
        ClusterStatus status = coordinator.Status;
        RetryState attempts = new(
            recordedReplies.Apply(command, status.CommitIndex), destination.Leader, status,
            destination.Transport ?? transport, clock)
        {
            Route = destination.Owner,
        };
        if (unknown.Find(attempts.Command) is { } earlier)
            attempts.Continue(earlier);

        try
        {
            ForwardedCommandResponse response = await SendAsync(attempts, cancellationToken).ConfigureAwait(false);
            if (response.Outcome == ForwardedOutcome.Unknown)
                unknown.Add(attempts.Command, attempts.OpenAttempt);
            return response;
        }
        catch (OperationCanceledException) when (attempts.IsRetry)
        {
            // The command continues on the leader.
            unknown.Add(attempts.Command, attempts.OpenAttempt);
            throw;
        }
    }

    private async ValueTask<ForwardedCommandResponse> SendAsync(
        RetryState attempts, CancellationToken cancellationToken)
    {
        // A bus can set a timeout that outlasts all retries. The sender then waits for as long as the command runs.
        bool hasOwnTime = attempts.Command.Timeout > _options.Timeout;

        // Most commands need only one attempt, so the first one bypasses the retry pipeline.
        ForwardedCommandResponse response;
        do
        {
            attempts.NewLeader = leaderChanges.NextChangeToken;
            response = await AttemptAsync(attempts, cancellationToken).ConfigureAwait(false);
            if (!response.MayRetry || _options.MaxRetries == 0)
                break;
            response = await RetryAsync(attempts, response, cancellationToken).ConfigureAwait(false);
        }
        while (response.MayRetry
            && (attempts.NewLeader.IsCancellationRequested || (hasOwnTime && attempts.IsUnanswered))
            && !cancellationToken.IsCancellationRequested);

        cancellationToken.ThrowIfCancellationRequested();
        return attempts.Conclude(response);
    }

    internal static ResiliencePipeline<ForwardedCommandResponse> CreateRetries(
        ForwardingOptions options, TimeProvider clock)
    {
        ResiliencePipelineBuilder<ForwardedCommandResponse> builder = new() { TimeProvider = clock };
        if (options.MaxRetries > 0)
        {
            builder.AddRetry(new RetryStrategyOptions<ForwardedCommandResponse>
            {
                ShouldHandle = static arguments => new(arguments.Outcome.Result is { MayRetry: true }),
                MaxRetryAttempts = options.MaxRetries,
                Delay = options.RetryDelay,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                MaxDelay = options.MaxRetryDelay,
            });
        }

        return builder.Build();
    }

    /// <summary>Retries a command with exponential backoff. A new leader ends the backoff, because it can run the
    /// command at once.</summary>
    /// <returns>The response to the last attempt.</returns>
    private async ValueTask<ForwardedCommandResponse> RetryAsync(
        RetryState attempts, ForwardedCommandResponse response, CancellationToken cancellationToken)
    {
        using CancellationTokenSource delays =
            CancellationTokenSource.CreateLinkedTokenSource(attempts.NewLeader, cancellationToken);
        int calls = 0;
        try
        {
            // Polly's first call returns the existing response. An attempt is never interrupted for a new leader.
            return await _retries.ExecuteAsync(
                async _ => calls++ == 0
                    ? response
                    : response = await AttemptAsync(attempts, cancellationToken).ConfigureAwait(false),
                delays.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (attempts.NewLeader.IsCancellationRequested)
        {
            return response;
        }
    }

    private ValueTask<ForwardedCommandResponse> AttemptAsync(
        RetryState attempts, CancellationToken cancellationToken) =>
        attempts.Route is { } route
            ? AskOwnerAsync(attempts, route, cancellationToken)
            : AskLeaderAsync(attempts, cancellationToken);

    private async ValueTask<ForwardedCommandResponse> AskOwnerAsync(
        RetryState attempts, IOwnerRoute route, CancellationToken cancellationToken)
    {
        if (attempts.TimeLeft <= TimeSpan.Zero)
            return OutOfTime(attempts);

        FoundOwner found = await route.FindAsync(attempts.TimeLeft, cancellationToken).ConfigureAwait(false);
        if (attempts.TimeLeft <= TimeSpan.Zero)
            return OutOfTime(attempts);

        // Without a recorded reply, no other node may get a command that may have begun.
        string? pinned = attempts.PinnedEndpoint;
        if (pinned is null && found.Refusal is { } refusal)
            return attempts.RecordAttempt(refusal, isLast: refusal.IsLate);

        attempts.Endpoint = pinned ?? found.Endpoint;
        ForwardedCommand command = attempts.NextCommand(coordinator.Status);
        ForwardedCommandResponse response = attempts.Endpoint is { } endpoint
            ? await PostAsync(attempts, endpoint, cancellationToken).ConfigureAwait(false)
            : await loopback.SendAsync(command, cancellationToken).ConfigureAwait(false);
        if (response.Node is null)
            route.Forget();
        if (response.Outcome == ForwardedOutcome.NotRecordable && command.BegunTerm is not null)
            response = ForwardedCommandResponse.NotExecuted(
                CatgaError.Unavailable("The next owner does not record replies."));
        if (response.Error is { Code: ClusterErrorCodes.NoLeader } unreachable && response.Failure is not null)
            response = response with { Error = unreachable with { Code = CatgaErrorCodes.Unavailable } };

        bool hasMoved = pinned is not null && pinned != found.Endpoint && found.Refusal?.MayRetry != true;
        return RecordAttempt(attempts, hasMoved ? response with { MayRetry = false } : response);
    }

    private static ForwardedCommandResponse OutOfTime(RetryState attempts) => ForwardedCommandResponse.NotExecuted(
        attempts.LastResponse is { Outcome: ForwardedOutcome.NotExecuted, Error: { } error }
            ? error
            : CatgaError.Unavailable("No owner accepted the command in time. Nothing was done; try again."));

    private async ValueTask<ForwardedCommandResponse> AskLeaderAsync(
        RetryState attempts, CancellationToken cancellationToken)
    {
        if (attempts.TimeLeft <= TimeSpan.Zero)
            return attempts.GiveUp("No leader accepted the command in time.");

        ClusterStatus? view = coordinator.Status;
        if (attempts.IsRetry)
            attempts.UpdateLeader(view); // The leader may have changed during the delay.
        if (await AskFormerLeaderAsync(attempts, view, cancellationToken).ConfigureAwait(false) is { } found)
            return found;
        if (attempts.Endpoint is null)
        {
            view = await queue.WaitAsync(attempts.TimeLeft, cancellationToken).ConfigureAwait(false);
            if (view is null)
                return attempts.GiveUp(coordinator.Status.NoLeaderReason);
            attempts.UpdateLeader(view);
        }

        ForwardedCommand command = attempts.NextCommand(view);
        if (command.Timeout <= TimeSpan.Zero)
            return attempts.GiveUp("No leader accepted the command in time.");

        ForwardedCommandResponse response;
        if (attempts.Endpoint is { } leader)
        {
            response = await PostAsync(attempts, leader, cancellationToken).ConfigureAwait(false);
        }
        else if (attempts.CanRunHere || command is { BegunTerm: not null, RecordedSince: not null })
        {
            // A former leader may have run the command. This node's recorded replies show whether it did.
            response = await loopback.SendAsync(command, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            // This node leads now, and the behavior that forwarded the command runs it.
            return ForwardedCommandResponse.NotExecuted(new LeaderIsHere(command.CommandId).ToError());
        }

        return RecordAttempt(attempts, response);
    }

    /// <summary>Asks the node that began the command. A leader finishes its commands before it hands over.</summary>
    /// <returns>Null if there is no such node, or if it has no response to the command.</returns>
    private async ValueTask<ForwardedCommandResponse?> AskFormerLeaderAsync(
        RetryState attempts, ClusterStatus view, CancellationToken cancellationToken)
    {
        if (attempts.TakeFormerLeader() is not { } former)
            return null;

        attempts.NextCommand(view);
        ForwardedCommandResponse response = await PostAsync(attempts, former, cancellationToken).ConfigureAwait(false);
        if (response is { Failure: null, Outcome: not ForwardedOutcome.NotExecuted })
            return RecordAttempt(attempts, response);
        return attempts.TimeLeft > TimeSpan.Zero ? null : attempts.GiveUp("No leader accepted the command in time.");
    }

    private async ValueTask<ForwardedCommandResponse> PostAsync(
        RetryState attempts, string endpoint, CancellationToken cancellationToken)
    {
        ForwardedCommand command = attempts.Command;
        TimeSpan attempt = _options.AttemptTimeout + TimeSpan.FromSeconds(command.Size / UploadBytesPerSecond);
        TimeSpan limit = command.Timeout < attempt ? command.Timeout : attempt;
        ForwardedCommandResponse response =
            await attempts.Transport.SendAsync(endpoint, command, limit, cancellationToken).ConfigureAwait(false);
        ForwardingLog.Attempted(logger, command.Message, command.CommandId, endpoint, response.Outcome, response.Error);
        return response;
    }

    private ForwardedCommandResponse RecordAttempt(RetryState attempts, ForwardedCommandResponse response)
    {
        if (response.Node is { } node)
            nodes.Record(node);
        return attempts.RecordAttempt(response, isLast: attempts.Command.Timeout < _options.AttemptTimeout);
    }
}

/// <summary>Where a command goes.</summary>
/// <param name="Leader">
/// The address of another node that leads. If this node leads when the command is sent, the result is
/// <see cref="LeaderIsHere"/>. Null for a command that can also run here.
/// </param>
/// <param name="Transport">A custom transport; null for HTTP.</param>
/// <param name="Owner">Finds the owner of the command's key; null if the command is for the leader.</param>
internal readonly record struct Destination(
    string? Leader, ICommandTransport? Transport = null, IOwnerRoute? Owner = null);
