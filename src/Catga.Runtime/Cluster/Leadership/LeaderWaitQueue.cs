using Catga.Background;

namespace Catga.Cluster.Leadership;

/// <summary>Lets requests wait for a leader, up to a maximum number of them.</summary>
internal sealed class LeaderWaitQueue(IClusterCoordinator coordinator, int capacity, TimeProvider clock)
{
    private int _waitingCount;

    /// <summary>Waits while this node finishes its work before a hand-over, which has its own time limit.</summary>
    /// <returns>False if there is no hand-over, or if too many requests are already waiting.</returns>
    public async ValueTask<bool> WaitForHandOverAsync(ClusterStatus status, CancellationToken cancellationToken)
    {
        if (status is not { LeaderEndpoint: null, OngoingTerm: { Ending.IsCancellationRequested: true } term }
            || term.Lost.IsCancellationRequested)
        {
            return false;
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(term.Lost, cancellationToken);
        try
        {
            if (Interlocked.Increment(ref _waitingCount) > capacity)
                return false;

            await coordinator.WaitForLeaderAsync(either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return term.Lost.IsCancellationRequested;
        }
        finally
        {
            Interlocked.Decrement(ref _waitingCount);
        }
    }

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
