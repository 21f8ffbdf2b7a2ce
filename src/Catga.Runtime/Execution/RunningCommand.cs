using Catga.Cluster;
using Catga.Redelivery;

namespace Catga.Execution;

/// <summary>A command that this process handles. Everything that its handler calls belongs to it.</summary>
/// <param name="context">The id, the deadline and the caller.</param>
/// <param name="messageType">
/// The type of the message, whose transaction records the reply; null for leader work that is not a command.
/// </param>
/// <param name="leadership">The leadership under which the command runs; null when every node can handle it.</param>
internal sealed class RunningCommand(
    CommandContext context, Type? messageType, LeadershipTerm? leadership)
{
    private int _progress;
    private volatile bool _hasEnded;

    /// <summary>The error of a transaction that has changed nothing, because this node has stopped leading.</summary>
    public static CatgaError LeaderChanged { get; } = ClusterErrors.NoLeader("Leadership has just changed.");

    public CommandContext Context => context;

    public Type? MessageType => messageType;

    /// <summary>The message; null for a command that was received, until <see cref="Is"/> has seen it.</summary>
    public object? Request { get; set; }

    public LeadershipTerm? Leadership => leadership;

    /// <summary>The ownership under which the command runs; null if it is not for the owner of a key.</summary>
    public KeyOwnershipSession? Owner { get; init; }

    /// <summary>What the transaction must record; null if the reply is never needed again.</summary>
    public DeduplicationContext? Deduplication { get; set; }

    /// <summary>
    /// Ends the command's run in the transaction of its handler, which then needs no recorded reply. It takes the
    /// response, and returns false if the run was stopped or given to another process. Null without such a run.
    /// </summary>
    public Func<object?, ValueTask<bool>>? EndRun { get; init; }

    /// <summary>Throws if the success of the handler must not be committed; null if each success counts.</summary>
    public Action? CheckSuccess { get; set; }

    /// <summary>Whether the transaction has found that the next leader must run the command.</summary>
    public bool IsWithdrawn { get; private set; }

    /// <summary>Whether the command has passed the leader's check in its chain, so its handler may have run.</summary>
    public bool HasPassedGate { get; set; }

    /// <summary>Cancelled when the sender no longer waits.</summary>
    public CancellationToken SenderLeft { get; set; }

    /// <summary>Cancelled when the sender no longer waits, or when this node stops leading or owning.</summary>
    public CancellationToken Cancelled { get; set; }

    /// <summary>Whether the sender has its result. Work left running then no longer belongs to the command.</summary>
    public bool HasEnded => _hasEnded;

    /// <summary>The progress of the command. It only advances.</summary>
    public CommandProgress Progress => (CommandProgress)Volatile.Read(ref _progress);

    /// <summary>Whether the result is recorded, or certain for another reason.</summary>
    public bool HasCertainResult => Progress == CommandProgress.Answered;

    /// <summary>Whether a request is this still-pending command, and not one that its handler sends.</summary>
    public bool Is(object request) => ReferenceEquals(Request ??= request, request) && !HasCertainResult;

    /// <summary>Returns what the transaction must record; null if it records no reply.</summary>
    /// <param name="endsRun">Whether the transaction calls <see cref="EndRun"/>.</param>
    public DeduplicationContext? FindRecording(bool endsRun) =>
        Deduplication?.Policy.RecordsSuccess(endsRun) == true ? Deduplication : null;

    /// <summary>Whether the transaction must record an error as the reply.</summary>
    public bool RecordsError(CatgaError error) => RedeliveryPolicy.TransactionRecords(
        error, Deduplication?.MayHaveRun == true, isDelivery: context.IsDelivery || context.Envelope is not null);

    public void Reach(CommandProgress progress)
    {
        int known = Volatile.Read(ref _progress);
        while (known < (int)progress)
        {
            int before = Interlocked.CompareExchange(ref _progress, (int)progress, known);
            if (before == known)
                return;
            known = before;
        }
    }

    /// <summary>Leaves the command to the next leader, and returns the error for the transaction.</summary>
    public CatgaError Withdraw()
    {
        IsWithdrawn = true;
        return LeaderChanged;
    }

    public void End() => _hasEnded = true;
}

/// <summary>The progress of a command, which determines its sender's result if the node loses leadership.</summary>
internal enum CommandProgress
{
    /// <summary>The command was admitted. Without a transaction, its handler may have changed anything.</summary>
    Admitted,

    /// <summary>The handler's changes are in an uncommitted transaction, so the command can run again.</summary>
    InTransaction,

    /// <summary>Something was committed, or it is not known whether it was.</summary>
    MayHaveChangedData,

    /// <summary>The result is certain, regardless of which node leads.</summary>
    Answered,
}
