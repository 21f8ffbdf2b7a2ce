using Catga.Execution;

namespace Catga.Cluster.Forwarding;

/// <summary>Decides which commands record their reply in their transaction, where any later leader finds it.</summary>
internal sealed class RecordedReplyPolicy(CommandTargets targets, IRecordsReplies? transactions = null)
{
    public bool HasTransactions => transactions is not null;

    public bool CanRecord(CommandTarget? target) => target?.IsTransactional == true && HasTransactions;

    /// <summary>Requires the receiver to record the reply, if the command's handler supports that.</summary>
    public ForwardedCommand Apply(ForwardedCommand command, long commitIndex) =>
        CanRecord(targets.FindForwarded(command.Message)) ? command with { RecordedSince = commitIndex } : command;
}
