using Catga.Execution;

namespace Catga.Cluster.Leadership;

/// <summary>Finds out from the running work what a request may do without a new decision.</summary>
/// <remarks>
/// A forwarded command, or one that runs in a separate scope, is admitted before its pipeline starts. Its
/// <see cref="RunningCommand"/> carries that admission to the gate.
/// </remarks>
internal sealed class AdmissionReader(
    CommandScope commands, LeaderCommandScopes scopes, IWrappedTargets? wrappedTargets = null)
{
    /// <summary>The token of the leadership behind <see cref="Admission.Lost"/>.</summary>
    internal CancellationToken Lost => commands.Context.Admitted!.Lost;

    /// <summary>Returns the admission of a request, and records its effect on the running command.</summary>
    /// <remarks>The sender is the work of the leader that sends the request; null if there is none.</remarks>
    internal (Admission Admission, LeaderWork? Sender) Enter(
        GatedMessage message, bool canForward, CancellationToken cancellationToken)
    {
        if (commands.Running is { Leadership: { } leadership } running)
        {
            bool isItself = IsRunningCommand(message);
            bool isLost = leadership.Lost.IsCancellationRequested;

            // The next leader can run a command whose handler has not begun, as after a rollback.
            if (isItself && isLost && !running.HasPassedGate)
                running.Reach(CommandProgress.InTransaction);
            running.HasPassedGate |= isItself;
            if (!isLost && (isItself || IsSentByHandler(running, message.Type, cancellationToken)))
                return (Admission.Held, null);

            // The command's origin retries it, so a request forwarded from here would take effect twice.
            bool isPartOfIt = canForward && commands.Context.Transaction is not null && !running.HasCertainResult;
            if (isLost && (isItself || isPartOfIt))
                return (Admission.Lost, null);
        }

        // If a handler sends the request, it can change data even if the handler's own transaction does not commit.
        commands.Running?.Reach(CommandProgress.MayHaveChangedData);

        // A former leader must still be able to read, and to release its locks.
        return !message.IsQuery && commands.ActiveLeaderWork is { } sender && !scopes.IsInternal(message.Type)
            ? (Admission.OfLeaderWork, sender)
            : (Admission.None, null);
    }

    /// <summary>Whether a request is new work of the application, which a follower would forward.</summary>
    internal bool IsForwardable(GatedMessage message, bool canForward) =>
        canForward && !scopes.IsInternal(message.Type) && commands.ActiveLeaderWork is null;

    /// <summary>Whether such a request shares nothing with its sender, so that the leader treats it alike.</summary>
    internal bool IsSeparate(GatedMessage message) =>
        commands.Context.Transaction is null && !IsRunningCommand(message);

    /// <summary>Returns this node's term. During a hand-over, only commands from running work get one.</summary>
    internal LeadershipTerm? FindTerm(ClusterStatus status) =>
        (status.LeadershipTerm ?? status.UnconfirmedTerm
            ?? (status.LeaderEndpoint is null ? commands.Leadership : null))
                is { Lost.IsCancellationRequested: false } term
            ? term
            : null;

    private bool IsRunningCommand(GatedMessage message) =>
        commands.Running is { } running && running.MessageType == message.Type && running.Is(message.Value);

    private bool IsSentByHandler(RunningCommand running, Type messageType, CancellationToken cancellationToken) =>
        running.Cancelled == cancellationToken
        || (running.Progress == CommandProgress.Admitted
            && (running.MessageType == messageType || (IsWrapped(running.MessageType) && IsWrapped(messageType))));

    private bool IsWrapped(Type? message) => message is not null && wrappedTargets?.IsWrapped(message) == true;
}
