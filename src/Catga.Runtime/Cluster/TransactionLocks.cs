using Catga.Background;

namespace Catga.Cluster;

/// <summary>Keeps the distributed locks that a transaction has acquired, until that transaction has ended.</summary>
/// <remarks>
/// A handler disposes its lock before Catga commits. If that released the lock, the next holder would read the data
/// without the handler's changes.
/// </remarks>
/// <param name="outer">The locks of the transaction whose handler has begun this one; null if there is none.</param>
/// <param name="onAcquired">Makes the transaction see everything that former holders of a lock have committed.</param>
/// <param name="tryForget">Whether the transaction has done nothing yet, and so needs no disposed lock.</param>
internal sealed class TransactionLocks(
    TransactionLocks? outer, Func<string, CancellationToken, Task> onAcquired, Func<string, bool>? tryForget = null)
{
    private readonly Lock _lock = new();
    private readonly KeyedAsyncLock<string> _turns = new();
    private readonly Dictionary<string, DistributedLock> _kept = new(StringComparer.Ordinal);
    private readonly HashSet<string> _inUse = new(StringComparer.Ordinal);
    private bool _hasEnded;
    private int _acquiringCount;
    private volatile bool _hasParallelCallers;

    /// <summary>Whether tasks of the handler have acquired locks at the same time.</summary>
    internal bool HasParallelCallers => _hasParallelCallers;

    /// <summary>Acquires a lock that this transaction already keeps, or else asks the cluster for it.</summary>
    internal async ValueTask<DistributedLock?> TryAcquireAsync(
        string resource,
        TimeSpan timeout,
        TimeProvider clock,
        Func<ValueTask<DistributedLock?>> askCluster,
        CancellationToken cancellationToken)
    {
        // The parallel tasks of one handler still exclude each other.
        KeyedAsyncLock<string>.Ticket turn = _turns.Enqueue(resource);
        DistributedLock? lent = null;
        if (Interlocked.Increment(ref _acquiringCount) > 1)
            _hasParallelCallers = true;
        try
        {
            if (!await turn.WaitAsync(timeout, clock, cancellationToken).ConfigureAwait(false))
                return null;

            // Another holder may have it by now. It stays in the list, and so prevents the commit.
            if (HasLost(resource))
                return null;

            // The outer transaction waits for this one, so its lock could never become free.
            bool isBorrowed = outer?.Keeps(resource) == true;
            DistributedLock? held = Resume(resource) ?? (isBorrowed
                ? await outer!.TryAcquireAsync(resource, timeout, clock, askCluster, cancellationToken)
                    .ConfigureAwait(false)
                : await askCluster().ConfigureAwait(false));
            if (held is null)
                return null;

            lent = new(held.Lease, () => ReturnAsync(held, turn));
            if (TryKeep(held) && !isBorrowed)
                await onAcquired(resource, cancellationToken).ConfigureAwait(false);
            return lent;
        }
        catch when (lent is not null)
        {
            await lent.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _acquiringCount);
            if (lent is null)
                turn.Dispose();
        }
    }

    /// <summary>Returns the error that prevents the commit; null if the transaction still has all its locks.</summary>
    internal CatgaError? FindLoss()
    {
        lock (_lock)
        {
            return _kept.Values.FirstOrDefault(held => !held.IsValid) is { } lost
                ? CatgaError.Unavailable(
                    $"Nothing was saved, because the lock '{lost.Resource}' was lost before the commit. Try again.")
                : null;
        }
    }

    /// <summary>Releases the locks that the handler has disposed. The others are released when it does.</summary>
    internal Task EndAsync()
    {
        DistributedLock[] unused;
        lock (_lock)
        {
            _hasEnded = true;
            unused = [.. _kept.Values.Where(held => !_inUse.Contains(held.Resource))];
            _kept.Clear();
        }

        return Task.WhenAll(unused.Select(held => held.DisposeAsync().AsTask()));
    }

    private bool Keeps(string resource)
    {
        lock (_lock)
            return _kept.ContainsKey(resource) || outer?.Keeps(resource) == true;
    }

    private bool HasLost(string resource)
    {
        lock (_lock)
            return _kept.GetValueOrDefault(resource) is { IsValid: false };
    }

    private DistributedLock? Resume(string resource)
    {
        lock (_lock)
        {
            if (_kept.TryGetValue(resource, out DistributedLock? held))
                _inUse.Add(resource);
            return held;
        }
    }

    private bool TryKeep(DistributedLock held)
    {
        lock (_lock)
        {
            if (_hasEnded)
                return false;
            _kept[held.Resource] = held;
            _inUse.Add(held.Resource);
            return true;
        }
    }

    private async ValueTask ReturnAsync(DistributedLock held, KeyedAsyncLock<string>.Ticket turn)
    {
        using (turn)
        {
            lock (_lock)
            {
                _inUse.Remove(held.Resource);
                if (!_hasEnded && tryForget?.Invoke(held.Resource) != true)
                    return;
                _kept.Remove(held.Resource);
            }

            await held.DisposeAsync().ConfigureAwait(false);
        }
    }
}

/// <summary>A transaction that keeps the distributed locks of its handler.</summary>
internal interface IKeepsLocks
{
    /// <summary>The locks; null if the transaction has ended.</summary>
    TransactionLocks? Locks { get; }
}
