using System.Diagnostics.CodeAnalysis;
using Catga.Inbox;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>A command that was started on this node, and its response.</summary>
/// <param name="key">Identifies the command, and contains a digest of its body.</param>
/// <param name="begunAt">When the command started, on the monotonic clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer.")]
internal sealed class CachedResponse(InboxKey key, long begunAt)
{
    private readonly TaskCompletionSource<ForwardedCommandResponse> _answer =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _abandoned = new();
    private List<Guid>? _sends;
    private int _attemptCount;
    private int _waitingCount;

    public InboxKey Key => key;

    public long BegunAt => begunAt;

    /// <summary>Whether the handler has returned a success, or an error that a repeat would get again.</summary>
    public bool IsFinal { get; set; }

    /// <summary>The sends that have arrived while the command was running.</summary>
    public IReadOnlyList<Guid> Sends => _sends ?? [];

    public Task<ForwardedCommandResponse> Answer => _answer.Task;

    /// <summary>Canceled when no sender has waited for the response for some time.</summary>
    public CancellationToken Abandoned => _abandoned.Token;

    /// <summary>Waits for the response on behalf of one attempt of a sender.</summary>
    /// <param name="retryTime">How long the command continues without a sender, so that a retry can find it.</param>
    /// <param name="clock">Measures that time.</param>
    /// <param name="cancellationToken">Canceled when the sender has left.</param>
    public async ValueTask<ForwardedCommandResponse> WaitAsync(
        TimeSpan retryTime, TimeProvider clock, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _waitingCount);
        Interlocked.Increment(ref _attemptCount);
        try
        {
            return await Answer.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            int attempts = Volatile.Read(ref _attemptCount);
            if (Interlocked.Decrement(ref _waitingCount) == 0 && !Answer.IsCompleted)
                _ = AbandonAsync(attempts, retryTime, clock);
        }
    }

    public void AddSend(ForwardedCommand command)
    {
        if (command.SendId is { } send && !Answer.IsCompleted && !(_sends ??= []).Contains(send))
            _sends.Add(send);
    }

    public void Complete(ForwardedCommandResponse answer) => _answer.TrySetResult(answer);

    private async Task AbandonAsync(int attempts, TimeSpan retryTime, TimeProvider clock)
    {
        await ((Task)Answer.WaitAsync(retryTime, clock, CancellationToken.None))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!Answer.IsCompleted && attempts == Volatile.Read(ref _attemptCount))
            await _abandoned.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
