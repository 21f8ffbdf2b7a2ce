using System.Runtime.CompilerServices;

namespace Catga.Cluster;

/// <summary>Derives leadership terms and locks from the <c>IsLeader</c> of a mocking library's coordinator.</summary>
internal sealed class SubstituteCluster
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly ConditionalWeakTable<IClusterCoordinator, SubstituteCluster> Clusters = [];

    private readonly IClusterCoordinator _coordinator;
    private readonly InMemoryLocks _locks = new();
    private readonly Lock _lock = new();
    private (LeadershipTerm Term, CancellationTokenSource Lost)? _current;
    private long _lastTerm;

    private SubstituteCluster(IClusterCoordinator coordinator)
    {
        _coordinator = coordinator;
        coordinator.LeadershipChanged += isLeader => Update(isLeader);
    }

    internal static SubstituteCluster Of(IClusterCoordinator substitute) =>
        Clusters.GetValue(substitute, static each => new(each));

    internal async ValueTask<DistributedLock?> TryAcquireAsync(
        string resource, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Update(_coordinator.IsLeader) is not { } term)
            return null;

        IClusterLocks locks = _coordinator.Locks as InMemoryLocks ?? _locks;
        DistributedLock? held = await locks.TryAcquireAsync(resource, timeout, cancellationToken).ConfigureAwait(false);
        held?.Lease.EndWith(term);
        return held;
    }

    /// <summary>Waits for a term, and watches it until it ends or the token is canceled.</summary>
    internal async ValueTask<LeadershipTerm> WaitForLeadershipAsync(CancellationToken cancellationToken)
    {
        LeadershipTerm? term;
        while ((term = Update(_coordinator.IsLeader)) is null)
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        _ = WatchAsync(term, cancellationToken);
        return term;
    }

    // A test can change IsLeader without raising the event.
    private async Task WatchAsync(LeadershipTerm term, CancellationToken cancellationToken)
    {
        while (Update(_coordinator.IsLeader) == term)
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
    }

    private LeadershipTerm? Update(bool isLeader)
    {
        CancellationTokenSource? ended;
        lock (_lock)
        {
            if (isLeader)
                return (_current ??= Begin()).Term;
            ended = _current?.Lost;
            _current = null;
        }

        ended?.Cancel();
        return null;
    }

    private (LeadershipTerm, CancellationTokenSource) Begin()
    {
        CancellationTokenSource lost = new();
        return (new(++_lastTerm, lost.Token), lost);
    }
}
