using Catga.Cluster;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;
using Catga.Testing.Engines;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Testing.Clusters;

/// <summary>
/// The locks of keyed tasks and claims in a test. They never expire, but end when their node stops, so a test can skip
/// hours without moving a key, and need not wait for a failover.
/// </summary>
internal sealed class TestKeyLocks
{
    private static readonly TimeSpan AnyTime = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (FakeNode Node, LockLease Lock)> _heldLocks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, FakeNode> _requesters = new(StringComparer.Ordinal);
    private readonly ChangeSignal _lockReleased = new();
    private readonly FakeTimeProvider _stoppedClock = new();

    // Tokens start at the current time, because a database can outlive a test's cluster and keep its tokens.
    private long _token = TimeProvider.System.GetUtcNow().UtcTicks;

    public IBatchedLockClient ClientFor(FakeNode node)
    {
        node.Death.Register(() =>
        {
            foreach (LockLease held in Remove(each => each.Node == node))
                held.Lose();
        });
        return new NodeKeyLocks(this, node);
    }

    private LockLease[] Remove(Func<(FakeNode Node, LockLease Lock), bool> isRemoved)
    {
        LockLease[] removed;
        lock (_lock)
        {
            removed = [.. _heldLocks.Values.Where(isRemoved).Select(each => each.Lock)];
            foreach (LockLease held in removed)
                _heldLocks.Remove(held.Resource);
        }

        if (removed.Length > 0)
            _lockReleased.Fire();
        return removed;
    }

    private sealed class NodeKeyLocks(TestKeyLocks all, FakeNode node) : IBatchedLockClient, ILockGrant
    {
        public Task NextRelease => all._lockReleased.Next;

        public bool IsBatched => true;

        public Task<CatgaResult<KeyHoldersSnapshot>> ReadAsync(CancellationToken cancellationToken)
        {
            lock (all._lock)
            {
                IEnumerable<LocksOfNode> byNode = all._heldLocks.Where(each => HolderList.IsKeyedTaskLock(each.Key))
                    .GroupBy(each => each.Value.Node.Name.Value, each => each.Key, StringComparer.Ordinal)
                    .Select(each => new LocksOfNode(each.Key, [.. each]));
                KeyHoldersSnapshot snapshot = new(KeyHolders.Read(byNode), IsInGracePeriod: false);
                return Task.FromResult(CatgaResult.Success(snapshot));
            }
        }

        public Task<CatgaResult<KeyHolder>> FindAsync(FindHolder query, CancellationToken cancellationToken)
        {
            lock (all._lock)
            {
                if (query.IsWanted)
                    all._requesters[query.Resource] = node;
                return Task.FromResult(CatgaResult.Success(new KeyHolder(
                    all._heldLocks.GetValueOrDefault(query.Resource).Node?.Name.Value,
                    IsInGracePeriod: false,
                    all._requesters.GetValueOrDefault(query.Resource)?.IsRunning == true)));
            }
        }

        public Task<CatgaResult<ClaimsOfNode[]>> ListClaimsAsync(CancellationToken cancellationToken)
        {
            lock (all._lock)
            {
                return Task.FromResult(CatgaResult.Success(ClaimsOfNode.Of(all._heldLocks
                    .Where(each => ClaimsOfNode.IsClaimLock(each.Key))
                    .Select(each => new HeldLock(each.Key, each.Value.Node.Name.Value, 0)))));
            }
        }

        public Task<LockLease?[]> TryTakeAsync(
            IReadOnlyList<string> resources, CancellationToken cancellationToken)
        {
            lock (all._lock)
                return Task.FromResult<LockLease?[]>([.. resources.Select(TryTake)]);
        }

        public Task ReleaseAsync(IReadOnlyList<LockLease> locks, CancellationToken cancellationToken)
        {
            HashSet<LockLease> released = [.. locks];
            all.Remove(each => released.Contains(each.Lock));
            return Task.WhenAll(locks.Select(held => held.DisposeAsync().AsTask()));
        }

        public Task NotifyAsync(CancellationToken cancellationToken)
        {
            all._lockReleased.Fire();
            return Task.CompletedTask;
        }

        ValueTask ILockGrant.ReleaseAsync() => default;

        void ILockGrant.Lose(CancellationTokenSource lost) => lost.Cancel();

        private LockLease? TryTake(string resource)
        {
            if (!node.IsRunning || all._heldLocks.ContainsKey(resource))
                return null;

            LockLease held = new(
                resource, new(++all._token), AnyTime, all._stoppedClock.GetTimestamp(), this,
                all._stoppedClock, all._stoppedClock);
            all._heldLocks[resource] = (node, held);
            all._requesters.Remove(resource);
            return held;
        }
    }
}
