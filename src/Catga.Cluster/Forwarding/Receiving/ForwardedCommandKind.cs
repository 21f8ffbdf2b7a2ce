namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>What the sender's envelope says about where a command runs, and how its duplicates are handled.</summary>
/// <param name="Role">The role that this node must have.</param>
/// <param name="Reply">Where a duplicate finds the reply.</param>
/// <param name="MayHaveRun">An earlier attempt of the sender may have started, here or on another node.</param>
/// <param name="RetriesFailure">
/// The origin resends a failed command with the same ID, so that it runs again. A queue always does that, and a bus
/// does if the handler has a transaction.
/// </param>
/// <param name="KeepsUnknown">A client resends after an unknown outcome, and relies on a single run.</param>
internal readonly record struct ForwardedCommandKind(
    ReceiverRole Role, ReplyStorage Reply, bool MayHaveRun, bool RetriesFailure, bool KeepsUnknown)
{
    public static ForwardedCommandKind Of(ForwardedCommand command) => new(
        Role: command.Owner is not null ? ReceiverRole.Owner
            : command.IsForThisNode ? ReceiverRole.Node : ReceiverRole.Leader,
        Reply: command.RecordedSince is not null ? ReplyStorage.Transaction
            : command.SendId is not null ? ReplyStorage.CachePerSend : ReplyStorage.Cache,
        MayHaveRun: command.BegunTerm is not null,
        RetriesFailure: command.IsDelivery || command is { Delivery: not null, RecordedSince: not null },
        KeepsUnknown: command.IsClientCommandForLeader);

    /// <summary>Decides which duplicates get a response from the cache.</summary>
    /// <param name="outcome">How the command has ended.</param>
    /// <param name="isFinal">Whether the handler has returned a result that a repeat would get again.</param>
    public ReplyRetention RetentionOf(ForwardedOutcome outcome, bool isFinal) => (Reply, outcome) switch
    {
        (_, ForwardedOutcome.Failed) when RetriesFailure => ReplyRetention.None,
        (ReplyStorage.Transaction, _) => ReplyRetention.InTransaction,
        (ReplyStorage.Cache, _) => ReplyRetention.ForCommand,
        (_, ForwardedOutcome.Unknown) when KeepsUnknown => ReplyRetention.ForCommand,
        _ => isFinal ? ReplyRetention.ForCommand : ReplyRetention.ForSends,
    };
}

/// <summary>A command is for the leader, for the owner of its key, or for whichever node receives it.</summary>
internal enum ReceiverRole
{
    Leader,
    Owner,
    Node,
}

internal enum ReplyStorage
{
    /// <summary>This node's memory has the response, even if it is a failure.</summary>
    Cache,

    /// <summary>The cache has the response, but a transient failure applies only to the attempts of one call.</summary>
    CachePerSend,

    /// <summary>The handler's transaction records the reply with its changes, so any node can find it.</summary>
    Transaction,
}

internal enum ReplyRetention
{
    /// <summary>A duplicate may run the handler again.</summary>
    None,

    /// <summary>If the command has changed anything, its transaction has the reply.</summary>
    InTransaction,

    /// <summary>Only the sends that waited for the response get it. A later send runs the handler again.</summary>
    ForSends,

    /// <summary>Every duplicate gets the response.</summary>
    ForCommand,
}
