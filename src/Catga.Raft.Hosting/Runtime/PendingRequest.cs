namespace Catga.Raft.Hosting.Runtime;

/// <summary>A request that waits for its outcome. Only the first outcome counts.</summary>
internal abstract class PendingRequest
{
    /// <summary>Completes the request: it is committed and applied on this node.</summary>
    public abstract void Done(LogIndex index, Term term, object? result);

    /// <summary>Completes the request: it has no effect and never will have one.</summary>
    public abstract void Refuse(Refusal refusal);

    /// <summary>Completes the request: the outcome is unknown, and this node will not learn it.</summary>
    public abstract void CompleteUnknown();

    /// <summary>Completes the request because this node has lost its leadership. The next leader decides.</summary>
    /// <returns>True if a caller may still wait for the decision.</returns>
    public virtual bool LeaveOpen()
    {
        CompleteUnknown();
        return false;
    }
}

/// <summary>A command that waits until it is applied.</summary>
internal sealed class PendingProposal(ReadOnlyMemory<byte> command, Action ended) : PendingRequest
{
    private const int Waiting = 0;
    private const int Taken = 1;
    private const int Withdrawn = 2;

    private readonly TaskCompletionSource<ProposalOutcome> _outcome =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource<ProposalOutcome>? _decision;
    private int _state;

    public ReadOnlyMemory<byte> Command => command;

    public bool IsNoOp { get; init; }

    public Task<ProposalOutcome> Outcome => _outcome.Task;

    /// <summary>
    /// Marks the command as passed to the consensus algorithm, after which it can no longer be withdrawn. Returns false
    /// if it has been withdrawn already.
    /// </summary>
    public bool TryTake() => Interlocked.CompareExchange(ref _state, Taken, Waiting) == Waiting;

    public void StopWaiting(CancellationToken cancellationToken)
    {
        if (Interlocked.CompareExchange(ref _state, Withdrawn, Waiting) != Waiting)
            LeaveOpen();
        else if (_outcome.TrySetCanceled(cancellationToken))
            ended();
    }

    public override void Done(LogIndex index, Term term, object? result) =>
        End(new ProposalOutcome.Applied(index, term, result));

    public override void Refuse(Refusal refusal) => End(new ProposalOutcome.Refused(refusal));

    public override void CompleteUnknown() => End(new ProposalOutcome.Unknown());

    public override bool LeaveOpen()
    {
        TaskCompletionSource<ProposalOutcome> decision = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _decision, decision, null) is null)
            End(new ProposalOutcome.Unknown { Decision = decision.Task });
        return true;
    }

    private void End(ProposalOutcome outcome)
    {
        if (_outcome.TrySetResult(outcome))
            ended();
        else
            Volatile.Read(ref _decision)?.TrySetResult(outcome);
    }
}

/// <summary>
/// A read, a leadership transfer or a membership change that waits for its outcome. If the outcome stays unknown, the
/// given reason is reported.
/// </summary>
internal sealed class PendingOperation(RefusalReason whenUnknown) : PendingRequest
{
    private readonly TaskCompletionSource<Refusal?> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<Refusal?> Answer => _answer.Task;

    public bool IsAnswered => _answer.Task.IsCompleted;

    public void Succeed() => _answer.TrySetResult(null);

    public override void Done(LogIndex index, Term term, object? result) => Succeed();

    public override void Refuse(Refusal refusal) => _answer.TrySetResult(refusal);

    public override void CompleteUnknown() => Refuse(new Refusal(whenUnknown, Leader: null, Term.Zero));
}

/// <summary>A request of the node itself. The callback receives null after a success, or the reason.</summary>
internal sealed class CallbackRequest(Action<Refusal?> completed) : PendingRequest
{
    public override void Done(LogIndex index, Term term, object? result) => completed(null);

    public override void Refuse(Refusal refusal) => completed(refusal);

    public override void CompleteUnknown() => completed(new Refusal(RefusalReason.NotLeader, Leader: null, Term.Zero));
}
