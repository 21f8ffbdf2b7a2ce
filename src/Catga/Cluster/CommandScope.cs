using Catga.Cluster.Commands;

namespace Catga.Cluster;

/// <summary>The command that the running handler belongs to. A handler can take it in its constructor.</summary>
/// <remarks>The value follows the flow of the call, so one instance serves the whole container.</remarks>
public sealed class CommandScope
{
    private readonly AsyncLocal<RunningCommand?> _running = new();
    private readonly AsyncLocal<bool> _servesOutbox = new();

    /// <summary>
    /// The id, the deadline and the caller of the command; null if the leader does not run a command here.
    /// </summary>
    public CommandContext? Current => Cause?.Context;

    /// <summary>The command from which the current work comes, even if it has ended; null if there is none.</summary>
    internal RunningCommand? Cause => _running.Value;

    /// <summary>
    /// The command that is being handled; null if there is none, or if it has ended. Once set, the value applies until
    /// the caller's async method returns.
    /// </summary>
    internal RunningCommand? Running
    {
        get => Cause is { HasEnded: false } running ? running : null;
        set => _running.Value = value;
    }

    /// <summary>
    /// Whether a message of the outbox caused the current work in this process. Once set, the value applies until the
    /// caller's async method returns.
    /// </summary>
    internal bool ServesOutbox
    {
        get => _servesOutbox.Value;
        set => _servesOutbox.Value = value;
    }

    /// <summary>Returns the current command if a transaction of this message type is its own.</summary>
    /// <param name="requestType">The type of the message that the transaction handles.</param>
    /// <param name="isNested">
    /// Whether there is a transaction around it. A request that a handler sends is not the command itself.
    /// </param>
    internal RunningCommand? FindOwn(Type requestType, bool isNested) =>
        !isNested && Running is { } running && running.MessageType == requestType ? running : null;
}
