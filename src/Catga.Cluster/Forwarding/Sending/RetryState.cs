namespace Catga.Cluster.Forwarding.Sending;

/// <summary>The state that the attempts to send one command share.</summary>
internal sealed class RetryState(
    ForwardedCommand command, string? leader, ClusterStatus status, ICommandTransport transport, TimeProvider clock)
{
    private readonly long _start = clock.GetTimestamp();
    private readonly TimeSpan _timeout = command.Timeout;

    // The time that the leader has spent on the command does not count toward the timeout.
    private long _acceptedTicks;

    // The highest term seen. If two nodes report different leaders, the one with the higher term is right.
    private long _term;

    // The term of the target leader; 0 if it is unknown, because the status already shows another leader.
    private long _leaderTerm = leader == status.LeaderEndpoint && command.Owner is null ? status.Term : 0;

    // Why the attempts have failed, as a sentence. The last attempt often only times out, which says little.
    private string? _cause;

    // Why the most recent attempt that may have run got no response, as a sentence.
    private string? _loss;

    // The node that received that attempt, until it has been asked for the response.
    private string? _nodeOfOpenAttempt;

    // When the first call with this ID began.
    private long? _firstSentAt;

    public ForwardedCommand Command { get; private set; } = command;

    /// <summary>The attempt that may have run.</summary>
    public OpenAttempt OpenAttempt => new(Command.BegunTerm ?? _leaderTerm, _firstSentAt ?? _start, _nodeOfOpenAttempt);

    /// <summary>Canceled when this node learns of a leader other than the one that the attempts target.</summary>
    public CancellationToken NewLeader { get; set; }

    /// <summary>The transport for all attempts.</summary>
    public ICommandTransport Transport => transport;

    /// <summary>Finds the node for each attempt; null if the command is for the leader.</summary>
    public IOwnerRoute? Route { get; init; }

    /// <summary>The response to the most recent attempt that did not merely time out.</summary>
    public ForwardedCommandResponse? LastResponse { get; private set; }

    /// <summary>The only node that can know the command's outcome; null if any node can run the command.</summary>
    public string? PinnedEndpoint => Command.RecordedSince is null ? _nodeOfOpenAttempt : null;

    public bool IsRetry { get; private set; }

    /// <summary>Whether the command may be running, and the last attempt did not reveal its outcome.</summary>
    public bool IsUnanswered { get; private set; }

    /// <summary>Whether this node runs the command if it leads.</summary>
    public bool CanRunHere { get; } = leader is null;

    /// <summary>Where the next attempt goes; null when no other node is known to lead, or to own the key.</summary>
    public string? Endpoint { get; set; } = leader;

    public TimeSpan TimeLeft => _timeout + new TimeSpan(Volatile.Read(ref _acceptedTicks)) - Elapsed;

    private TimeSpan Elapsed => clock.GetElapsedTime(_start);

    /// <summary>Treats the attempts as retries of an earlier call, whose outcome is unknown.</summary>
    public void Continue(OpenAttempt earlier)
    {
        Command = Command with { BegunTerm = earlier.Term };
        _firstSentAt = earlier.SentAt;
        _nodeOfOpenAttempt = earlier.Endpoint;
    }

    public void UpdateLeader(ClusterStatus view)
    {
        if (Endpoint is not null && view.Term < _term)
            return;
        Endpoint = view.IsSelf ? null : view.LeaderEndpoint;
        _leaderTerm = view.Term;
        _term = Math.Max(_term, view.Term);
    }

    /// <summary>Returns, once, the node that may have begun the command and is no longer the leader.</summary>
    /// <remarks>Unless a transaction has recorded the reply, no other node has it.</remarks>
    public string? TakeFormerLeader()
    {
        if (_nodeOfOpenAttempt is not { } former || former == Endpoint || Command.RecordedSince is not null)
            return null;
        _nodeOfOpenAttempt = null;
        return former;
    }

    /// <summary>Returns the command with the age and timeout for the next attempt.</summary>
    public ForwardedCommand NextCommand(ClusterStatus view)
    {
        // While no attempt can have run, no reply can be recorded before the newest index, so RecordedSince advances.
        bool isRecorded = Command.RecordedSince is not null;
        IsRetry = true;
        return Command = Command with
        {
            Age = clock.GetElapsedTime(_firstSentAt ?? _start),
            Timeout = TimeLeft,
            OnRunning = Command.HasNoDeadline ? RestartTimeout : null,
            RecordedSince = isRecorded && Command.BegunTerm is null ? view.CommitIndex : Command.RecordedSince,
        };
    }

    /// <summary>Updates the state from the response to an attempt.</summary>
    /// <param name="answer">The response.</param>
    /// <param name="isLast">Whether the attempt had only the rest of the command's time.</param>
    /// <returns>The response as the sender sees it.</returns>
    public ForwardedCommandResponse RecordAttempt(ForwardedCommandResponse answer, bool isLast)
    {
        if (!answer.IsLate || !isLast)
            LastResponse = answer;
        if (!answer.IsLate)
            _cause = answer.Failure ?? answer.Error?.Message;
        else if (_cause is null || !isLast)
            _cause = answer.Failure;
        IsUnanswered =
            answer.MayRetry && (answer.Outcome == ForwardedOutcome.Unknown || Command.BegunTerm is not null);
        if (answer.Outcome == ForwardedOutcome.Unknown)
        {
            // Any leader can run a repeatable command as if it were new.
            if (!Command.IsRepeatable)
                Command = Command with { BegunTerm = Command.BegunTerm ?? _leaderTerm };
            if (!Command.IsRepeatable && answer.Failure is not null)
                (_loss, _nodeOfOpenAttempt) = (answer.Failure, Endpoint);

            // If the command ran, its reply is recorded and a later leader finds it, so a retry is safe.
            bool isSafe = (Command.RecordedSince is not null || Command.IsRepeatable) && !answer.IsFinal;
            answer = answer with { MayRetry = answer.MayRetry || isSafe };
        }

        if (answer.Outcome == ForwardedOutcome.NotRecordable)
            Command = Command with { RecordedSince = null };
        if (answer.Error?.Code == ClusterErrorCodes.NotLeader && answer.Outcome == ForwardedOutcome.NotExecuted)
        {
            if (answer.Term >= _term)
            {
                _term = _leaderTerm = answer.Term;
                Endpoint = answer.Leader == Endpoint ? null : answer.Leader;
            }

            _cause = "No node accepted the command as the leader.";
            answer = answer with { Error = ClusterErrors.NoLeader(_cause) };
        }

        return answer;
    }

    /// <summary>Ends the attempts, because no further one is possible.</summary>
    public ForwardedCommandResponse GiveUp(string reason) =>
        ForwardedCommandResponse.NotExecuted(AddCause(ClusterErrors.NoLeader(reason)));

    /// <summary>Converts the response to the last attempt into the command's final response.</summary>
    public ForwardedCommandResponse Conclude(ForwardedCommandResponse last)
    {
        // A node that has not run the command cannot know why the earlier attempt got no response.
        if (_loss is not null && last is { Outcome: ForwardedOutcome.Unknown, Node: null, Failure: null })
            return last with { Error = last.Error! with { Message = $"{_loss} {last.Error.Message}" } };
        if (last.Outcome != ForwardedOutcome.NotExecuted || Command.BegunTerm is null)
            return last;

        string reason = TimeLeft <= TimeSpan.Zero
            ? $"No response arrived within {Command.Limit}."
            : _loss ?? "An earlier attempt may have run.";
        ForwardedCommandResponse unknown = ForwardedCommandResponse.Unknown(Command, reason);

        // "Nothing was done" is true only of the last attempt, so it is removed from the message.
        _cause = _cause is null ? null : ClusterErrors.ReasonIn(_cause);
        return reason == _cause ? unknown : unknown with { Error = AddCause(unknown.Error!) };
    }

    private void RestartTimeout() => Volatile.Write(ref _acceptedTicks, Elapsed.Ticks);

    private CatgaError AddCause(CatgaError error) =>
        _cause is null ? error : error with { Message = $"{error.Message} The last failure was: {_cause}" };
}
