using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Leadership;
using Polly;
using Polly.Retry;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Sends a command to the leader, and again while that is safe and may help.</summary>
internal sealed class CommandSender(
    IClusterCoordinator coordinator,
    LeaderQueue queue,
    LeaderChanges leaderChanges,
    CommandPosts posts,
    ForwardedCommandRunner runner,
    HandlingNodes nodes,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    ILogger<CommandSender> logger)
{
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly ResiliencePipeline<ForwardedAnswer> _retries = CreateRetries(cluster.Value.Forwarding, clock);

    /// <summary>Sends a command until its outcome is known, or its deadline has passed.</summary>
    /// <param name="command">The command.</param>
    /// <param name="leader">
    /// The address of another node that leads. If this node leads when the command is sent, the answer is
    /// <see cref="ClusterGate.LeaderIsHere"/>. Null for a command that can also run here.
    /// </param>
    /// <param name="cancellationToken">Cancelled when nobody waits for the answer.</param>
    public async ValueTask<ForwardedAnswer> SendAsync(
        ForwardedCommand command, string? leader, CancellationToken cancellationToken)
    {
        ClusterStatus status = coordinator.Status;
        Attempts attempts = new(runner.DemandRecord(command, status), leader, status, clock);

        // A bus can allow more time than all retries take. Its command is waited for as long as it runs.
        bool hasOwnTime = command.Timeout > _options.Timeout;

        // Most commands need one attempt, and do not pay for the retries.
        ForwardedAnswer answer;
        do
        {
            attempts.NewLeader = leaderChanges.Next;
            answer = await AttemptAsync(attempts, cancellationToken).ConfigureAwait(false);
            if (!answer.MayRetry || _options.MaxRetries == 0)
                break;
            answer = await RetryAsync(attempts, answer, cancellationToken).ConfigureAwait(false);
        }
        while (answer.MayRetry
            && (attempts.NewLeader.IsCancellationRequested || (hasOwnTime && attempts.IsUnanswered))
            && !cancellationToken.IsCancellationRequested);

        cancellationToken.ThrowIfCancellationRequested();
        return attempts.Conclude(answer);
    }

    internal static ResiliencePipeline<ForwardedAnswer> CreateRetries(ForwardingOptions options, TimeProvider clock)
    {
        ResiliencePipelineBuilder<ForwardedAnswer> builder = new() { TimeProvider = clock };
        if (options.MaxRetries > 0)
        {
            builder.AddRetry(new RetryStrategyOptions<ForwardedAnswer>
            {
                ShouldHandle = static arguments => new(arguments.Outcome.Result is { MayRetry: true }),
                MaxRetryAttempts = options.MaxRetries,
                Delay = options.RetryDelay,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                MaxDelay = options.RetryDelay * 20,
            });
        }

        return builder.Build();
    }

    /// <summary>
    /// Sends a command again with growing delays. A new leader ends them, because it can take the command at once.
    /// </summary>
    /// <returns>The answer to the last attempt.</returns>
    private async ValueTask<ForwardedAnswer> RetryAsync(
        Attempts attempts, ForwardedAnswer answer, CancellationToken cancellationToken)
    {
        using CancellationTokenSource delays =
            CancellationTokenSource.CreateLinkedTokenSource(attempts.NewLeader, cancellationToken);
        int calls = 0;
        try
        {
            // Polly first gets the answer that is already there. An attempt is never interrupted for a new leader.
            return await _retries.ExecuteAsync(
                async _ => calls++ == 0
                    ? answer
                    : answer = await AttemptAsync(attempts, cancellationToken).ConfigureAwait(false),
                delays.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (attempts.NewLeader.IsCancellationRequested)
        {
            return answer;
        }
    }

    private async ValueTask<ForwardedAnswer> AttemptAsync(Attempts attempts, CancellationToken cancellationToken)
    {
        if (attempts.Left <= TimeSpan.Zero)
            return attempts.GiveUp("No leader accepted the command in time.");

        ClusterStatus? view = coordinator.Status;
        if (attempts.IsRetry)
            attempts.LookAt(view); // The leader may have changed during the delay.
        if (attempts.Leader is null)
        {
            view = await queue.WaitAsync(attempts.Left, cancellationToken).ConfigureAwait(false);
            if (view is null)
                return attempts.GiveUp(coordinator.Status.NoLeaderReason);
            attempts.LookAt(view);
        }

        ForwardedCommand command = attempts.Next(view);
        ForwardedAnswer answer;
        if (attempts.Leader is { } leader)
        {
            TimeSpan limit = command.Timeout < _options.AttemptTimeout ? command.Timeout : _options.AttemptTimeout;
            answer = await posts.SendAsync(leader, command, limit, cancellationToken).ConfigureAwait(false);
            ForwardingLog.Attempted(
                logger, command.Message, command.CommandId, leader, answer.Outcome, answer.Error);
        }
        else if (attempts.CanRunHere || command is { BegunTerm: not null, RecordedSince: not null })
        {
            // Another leader may have run the command before. The record of this node knows that.
            answer = await runner.RunOwnAsync(command, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            // This node leads now, and the behavior that forwarded the command runs it.
            return ForwardedAnswer.NotExecuted(ClusterGate.LeaderIsHere(command.CommandId));
        }

        if (answer.Node is { } node)
            nodes.Note(node);
        return attempts.Learn(answer, isLast: command.Timeout < _options.AttemptTimeout);
    }

    /// <summary>What the attempts to send one command have learned.</summary>
    private sealed class Attempts(ForwardedCommand command, string? leader, ClusterStatus status, TimeProvider clock)
    {
        private readonly long _start = clock.GetTimestamp();
        private readonly TimeSpan _timeout = command.Timeout;

        // Of two nodes that name a leader, the one with the higher term is right.
        private long _term;

        // The term in which the leader is known to lead; 0 if it is not known. The status can name a newer leader.
        private long _leaderTerm = leader == status.LeaderEndpoint ? status.Term : 0;

        // Why the attempts have failed, as a sentence. The last one often just runs out of time.
        private string? _cause;

        public ForwardedCommand Command { get; private set; } = command;

        /// <summary>Cancelled when this node learns of another leader than the one that the attempts know.</summary>
        public CancellationToken NewLeader { get; set; }

        public bool IsRetry { get; private set; }

        /// <summary>Whether the command may be running, and the last attempt has learned nothing about it.</summary>
        public bool IsUnanswered { get; private set; }

        /// <summary>Whether this node runs the command if it leads.</summary>
        public bool CanRunHere { get; } = leader is null;

        /// <summary>Where the next attempt goes; null when no other node is known to lead.</summary>
        public string? Leader { get; private set; } = leader;

        public TimeSpan Left => _timeout - clock.GetElapsedTime(_start);

        public void LookAt(ClusterStatus view)
        {
            if (Leader is not null && view.Term < _term)
                return;
            (Leader, _leaderTerm) = (view.IsSelf ? null : view.LeaderEndpoint, view.Term);
            _term = Math.Max(_term, view.Term);
        }

        /// <summary>The command as the next attempt sends it.</summary>
        public ForwardedCommand Next(ClusterStatus view)
        {
            // As long as no attempt can have run, no record can lie before the newest index.
            bool isRecorded = Command.RecordedSince is not null;
            IsRetry = true;
            return Command = Command with
            {
                Age = clock.GetElapsedTime(_start),
                Timeout = Left,
                RecordedSince = isRecorded && Command.BegunTerm is null ? view.CommitIndex : Command.RecordedSince,
            };
        }

        /// <summary>Takes in an answer.</summary>
        /// <param name="answer">The answer.</param>
        /// <param name="isLast">Whether the attempt had only the rest of the command's time.</param>
        /// <returns>The answer as the sender sees it.</returns>
        public ForwardedAnswer Learn(ForwardedAnswer answer, bool isLast)
        {
            if (!answer.IsLate)
                _cause = answer.Failure ?? answer.Error?.Message;
            else if (_cause is null || !isLast)
                _cause = answer.Failure;
            IsUnanswered =
                answer.MayRetry && (answer.Outcome == ForwardedOutcome.Unknown || Command.BegunTerm is not null);
            if (answer.Outcome == ForwardedOutcome.Unknown)
            {
                Command = Command with { BegunTerm = Command.BegunTerm ?? _leaderTerm };

                // When the command ran, its answer is recorded, and a later leader finds it.
                bool isRecorded = Command.RecordedSince is not null && !answer.IsFinal;
                answer = answer with { MayRetry = answer.MayRetry || isRecorded };
            }

            if (answer.Outcome == ForwardedOutcome.NotRecordable)
                Command = Command with { RecordedSince = null };
            if (answer.Error?.Code == ClusterErrorCodes.NotLeader && answer.Outcome == ForwardedOutcome.NotExecuted)
            {
                if (answer.Term >= _term)
                {
                    _term = _leaderTerm = answer.Term;
                    Leader = answer.Leader == Leader ? null : answer.Leader;
                }

                _cause = "No node accepted the command as the leader.";
                answer = answer with { Error = ClusterErrors.NoLeader(_cause) };
            }

            return answer;
        }

        /// <summary>Ends the attempts, because no further one is possible.</summary>
        public ForwardedAnswer GiveUp(string reason) =>
            ForwardedAnswer.NotExecuted(AddCause(ClusterErrors.NoLeader(reason)));

        /// <summary>Turns the answer to the last attempt into that of the command.</summary>
        public ForwardedAnswer Conclude(ForwardedAnswer last)
        {
            if (last.Outcome != ForwardedOutcome.NotExecuted || Command.BegunTerm is null)
                return last;

            ForwardedAnswer unknown = ForwardedAnswer.Unknown(Command, $"No response arrived within {Command.Limit}.");
            return unknown with { Error = AddCause(unknown.Error!) };
        }

        private CatgaError AddCause(CatgaError error) =>
            _cause is null ? error : error with { Message = $"{error.Message} The last failure was: {_cause}" };
    }
}
