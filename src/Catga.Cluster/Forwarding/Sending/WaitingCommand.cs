namespace Catga.Cluster.Forwarding.Sending;

/// <summary>One attempt of a command that waits for its response.</summary>
/// <param name="command">The command.</param>
/// <param name="limit">How long the attempt waits, unless the leader reports that it is running the command.</param>
/// <param name="extension">How long the attempt waits after each such report.</param>
/// <param name="clock">Measures these times.</param>
internal sealed class WaitingCommand(ForwardedCommand command, TimeSpan limit, TimeSpan extension, TimeProvider clock)
    : TaskCompletionSource<ForwardedCommandResponse>, IThreadPoolWorkItem
{
    private const long NotReported = long.MinValue;

    private long _reportedAt = NotReported;
    private volatile bool _isAbandoned;

    public ForwardedCommandResponse? Answer { get; set; }

    /// <summary>The sender's context, for the HTTP client's span and the application's message handlers.</summary>
    /// <remarks>Null for a command that records its reply: its request is not part of the sender's trace.</remarks>
    public ExecutionContext? Context { get; } = command.RecordedSince is null ? ExecutionContext.Capture() : null;

    public ForwardedCommand Command => command;

    public TimeSpan Limit => limit;

    /// <summary>How much longer the attempt waits after <see cref="Limit"/> has passed.</summary>
    public TimeSpan TimeLeft => Volatile.Read(ref _reportedAt) is not NotReported and var reportedAt
        ? extension - clock.GetElapsedTime(reportedAt)
        : TimeSpan.Zero;

    /// <summary>Completes the waiting call. Its continuation runs on this thread.</summary>
    public void Execute() => TrySetResult(Answer!);

    /// <summary>Records that the leader is still running the command. Returns whether the sender waits on.</summary>
    public bool TryExtend()
    {
        if (Answer is not null || _isAbandoned || command.OnRunning is not { } onRunning)
            return false;

        Volatile.Write(ref _reportedAt, clock.GetTimestamp());
        onRunning();
        return true;
    }

    public void Abandon() => _isAbandoned = true;
}
