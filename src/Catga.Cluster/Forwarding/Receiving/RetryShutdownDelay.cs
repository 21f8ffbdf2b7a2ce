using Catga.Background;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Delays the server's shutdown while a sender may be about to retry.</summary>
/// <remarks>Only this node has the response to a command that it has run without a transaction.</remarks>
internal sealed class RetryShutdownDelay(IOptions<RaftClusterConfiguration> cluster) : LifecycleService
{
    // The application's clock may be a test clock that never advances, so use a real one.
    private readonly TimeProvider _clock = BootClock.Best;
    private long _leftAt;

    /// <summary>Records that a sender has stopped waiting for a response.</summary>
    public void OnSenderLeft() => Volatile.Write(ref _leftAt, _clock.GetTimestamp());

    public override async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _leftAt) is not (not 0 and var leftAt))
            return;

        // Twice the delay leaves time to connect.
        long longest = long.Min(2 * cluster.Value.Forwarding.MaxRetryDelay.Ticks, cluster.Value.HandOverTimeout.Ticks);
        TimeSpan remaining = new TimeSpan(longest) - _clock.GetElapsedTime(leftAt);
        if (remaining > TimeSpan.Zero)
        {
            await Task.Delay(remaining, _clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
