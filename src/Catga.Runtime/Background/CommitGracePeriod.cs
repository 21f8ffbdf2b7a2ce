namespace Catga.Background;

/// <summary>Gives a successful handler time to commit, even if its caller cancels in the meantime.</summary>
/// <remarks>The handler may already have charged a card. Without the commit, a retry would charge it again.</remarks>
internal sealed class CommitGracePeriod : IDisposable
{
    // A save can block on a lock, and a domain event handler can hang. Uses real time, as a test can freeze its clock.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource? _end;
    private readonly CancellationTokenRegistration _leftRegistration;
    private readonly CancellationTokenRegistration _lostRegistration;

    /// <summary>Call this when the handler has returned a success.</summary>
    /// <param name="wasCancelled">Whether the handler may have returned because of its cancellation.</param>
    /// <param name="leadershipLost">Cancelled when the next leader must run the command; null without leaders.</param>
    /// <param name="cancellationToken">The token of the handler.</param>
    internal CommitGracePeriod(
        bool wasCancelled, CancellationToken? leadershipLost, CancellationToken cancellationToken)
    {
        Token = cancellationToken;
        if (wasCancelled || !cancellationToken.CanBeCanceled)
            return;

        CancellationTokenSource end = _end = new(Timeout.InfiniteTimeSpan, TimeProvider.System);
        Token = end.Token;
        _leftRegistration = cancellationToken.Register(() => end.CancelAfter(Grace));
        _lostRegistration = leadershipLost?.Register(end.Cancel) ?? default;
    }

    /// <summary>The token for the work after the handler, such as the commit.</summary>
    internal CancellationToken Token { get; }

    public void Dispose()
    {
        _leftRegistration.Dispose();
        _lostRegistration.Dispose();
        _end?.Dispose();
    }
}
