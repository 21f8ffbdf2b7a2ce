using Catga.Background;

namespace Catga.Cluster.Leadership;

/// <summary>Lets requests wait for a leader, up to a maximum number of them.</summary>
internal sealed class LeaderWaitQueue(IClusterCoordinator coordinator, int capacity, TimeProvider clock)
{
    private int _waitingCount;

    /// <summary>Waits at most <paramref name="timeout"/> until a leader is known.</summary>
    /// <returns>
    /// A status that identifies the leader; null after a timeout, or if too many requests are already waiting.
    /// </returns>
    public async ValueTask<ClusterStatus?> WaitAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (timeout <= TimeSpan.Zero)
            return null;

        try
        {
            if (Interlocked.Increment(ref _waitingCount) > capacity)
                return null;

            using TimeLimit limit = new(timeout, clock, cancellationToken);
            return await coordinator.WaitForLeaderAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _waitingCount);
        }
    }
}
