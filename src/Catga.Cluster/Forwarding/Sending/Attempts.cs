namespace Catga.Cluster.Forwarding.Sending;

/// <summary>What the attempts to send one command have learned.</summary>
internal sealed class Attempts(
    ForwardedCommand command, string? leader, ClusterStatus status, ICommandPosts posts, TimeProvider clock)
{
    private readonly long _start = clock.GetTimestamp();
    private readonly TimeSpan _timeout = command.Timeout;

    // Of two nodes that name a leader, the one with the higher term is right.
    private long _term;

    // The term in which the leader is known to lead; 0 if it is not known. The status can name a newer leader.
    private long _leaderTerm = leader == status.LeaderEndpoint && command.Owner is null ? status.Term : 0;

    // Why the attempts have failed, as a sentence. The last one often just runs out of time.
    private string? _cause;

    // Why the most recent attempt that may have run has no answer, as a sentence.
    private string? _loss;

    // The node that received that attempt, until it has been asked for the answer.
    private string? _begunAt;

    public ForwardedCommand Command { get; private set; } = command;

    /// <summary>Cancelled when this node learns of another leader than the one that the attempts know.</summary>
    public CancellationToken NewLeader { get; set; }

    /// <summary>The transport for all attempts.</summary>
    public ICommandPosts Posts => posts;

    /// <summary>Finds the node for each attempt; null if the command is for the leader.</summary>
    public IOwnerRoute? Route { get; init; }

    /// <summary>The answer to the most recent attempt that did not just run out of time.</summary>
    public ForwardedAnswer? Last { get; private set; }

    /// <summary>The only node that can know what has become of the command; null if any node can run it.</summary>
    public string? OnlyWitness => Command.RecordedSince is null ? _begunAt : null;

    public bool IsRetry { get; private set; }

    /// <summary>Whether the command may be running, and the last attempt has learned nothing about it.</summary>
    public bool IsUnanswered { get; private set; }

    /// <summary>Whether this node runs the command if it leads.</summary>
    public bool CanRunHere { get; } = leader is null;

    /// <summary>Where the next attempt goes; null when no other node is known to lead, or to own the key.</summary>
    public string? Endpoint { get; set; } = leader;

    public TimeSpan Left => _timeout - clock.GetElapsedTime(_start);

    public void LookAt(ClusterStatus view)
    {
        if (Endpoint is not null && view.Term < _term)
            return;
        (Endpoint, _leaderTerm) = (view.IsSelf ? null : view.LeaderEndpoint, view.Term);
        _term = Math.Max(_term, view.Term);
    }

    /// <summary>Returns, once, the node that may have begun the command and is no longer the leader.</summary>
    /// <remarks>Unless a transaction has recorded the answer, no other node has it.</remarks>
    public string? TakeFormerLeader()
    {
        if (_begunAt is not { } former || former == Endpoint || Command.RecordedSince is not null)
            return null;
        _begunAt = null;
        return former;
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
        if (!answer.IsLate || !isLast)
            Last = answer;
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
                (_loss, _begunAt) = (answer.Failure, Endpoint);

            // When the command ran, its answer is recorded, and a later leader finds it.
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
    public ForwardedAnswer GiveUp(string reason) =>
        ForwardedAnswer.NotExecuted(AddCause(ClusterErrors.NoLeader(reason)));

    /// <summary>Turns the answer to the last attempt into that of the command.</summary>
    public ForwardedAnswer Conclude(ForwardedAnswer last)
    {
        // A node that has not run the command cannot know why the earlier attempt has no answer.
        if (_loss is not null && last is { Outcome: ForwardedOutcome.Unknown, Node: null, Failure: null })
            return last with { Error = last.Error! with { Message = $"{_loss} {last.Error.Message}" } };
        if (last.Outcome != ForwardedOutcome.NotExecuted || Command.BegunTerm is null)
            return last;

        string reason = Left <= TimeSpan.Zero
            ? $"No response arrived within {Command.Limit}."
            : _loss ?? "An earlier attempt may have run.";
        ForwardedAnswer unknown = ForwardedAnswer.Unknown(Command, reason);

        // That nothing was done is true only of the last attempt.
        _cause = _cause is null ? null : ClusterErrors.ReasonIn(_cause);
        return reason == _cause ? unknown : unknown with { Error = AddCause(unknown.Error!) };
    }

    private CatgaError AddCause(CatgaError error) =>
        _cause is null ? error : error with { Message = $"{error.Message} The last failure was: {_cause}" };
}
