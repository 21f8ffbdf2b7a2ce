using Catga.Background;

namespace Catga.Cluster;

/// <summary>Provides locks without a cluster, for unit tests. The callers of one instance share them.</summary>
public sealed class InMemoryLocks : IClusterLocks
{
    // Nothing renews these locks.
    private static readonly TimeSpan Validity = TimeSpan.FromDays(30);

    private readonly KeyedAsyncLock<string> _queues = new();
    private long _lastToken;

    /// <inheritdoc/>
    public async ValueTask<DistributedLock?> TryAcquireAsync(
        string resource, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        TimeProvider clock = TimeProvider.System;
        KeyedAsyncLock<string>.Ticket ticket = _queues.Enqueue(resource);
        LockLease? lease = null;
        try
        {
            if (!await ticket.WaitAsync(timeout, clock, cancellationToken).ConfigureAwait(false))
                return null;

            FencingToken token = new(Interlocked.Increment(ref _lastToken));
            lease = new(resource, token, Validity, clock.GetTimestamp(), new Grant(ticket), clock, clock);
            return new(lease, lease.DisposeAsync);
        }
        finally
        {
            if (lease is null)
                ticket.Dispose();
        }
    }

    private sealed class Grant(IDisposable ticket) : ILockGrant
    {
        public ValueTask ReleaseAsync()
        {
            ticket.Dispose();
            return default;
        }

        public void Lose(CancellationTokenSource lost)
        {
            ticket.Dispose();
            lost.Cancel();
        }
    }
}
