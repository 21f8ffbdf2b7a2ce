using System.Collections.Concurrent;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Decides this node's <see cref="PlacementHint"/>s for one task, and publishes them as locks.</summary>
/// <remarks>
/// A node does not take a key again that has failed there. Because the cause may be temporary, it periodically retries
/// one such key, and forgets all failures as soon as one of these keys runs steadily.
/// </remarks>
internal sealed class PlacementHintPublisher(string task, string self, KeyedTaskServices shared)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(5);

    // Operator commands change these concurrently with the balancing loop.
    private readonly ConcurrentDictionary<string, long> _failedAt = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _requestedKeys = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LockLease> _locks = new(StringComparer.Ordinal);
    private (string Key, long At)? _lastRetry;

    /// <summary>Whether the last round found the locks of all placement hints up to date.</summary>
    public bool ArePublished { get; private set; } = true;

    public void RequestMove(string key)
    {
        _failedAt.TryRemove(key, out _);
        _requestedKeys[key] = true;
    }

    public void WithdrawMove(string key) => _requestedKeys.TryRemove(key, out _);

    public void ForgetFailures() => _failedAt.Clear();

    public void Clear()
    {
        _failedAt.Clear();
        _requestedKeys.Clear();
    }

    /// <summary>Records which keys fail, and retries one if that is due.</summary>
    public void Update(IReadOnlyDictionary<string, KeyedTaskRunner> runs, IReadOnlySet<string> listed)
    {
        foreach (string key in _failedAt.Keys.Concat(_requestedKeys.Keys).Where(key => !listed.Contains(key)))
        {
            _failedAt.TryRemove(key, out _);
            WithdrawMove(key);
        }

        if (runs.Values.Any(each => each.IsSteady && (each.Key == _lastRetry?.Key || _failedAt.ContainsKey(each.Key))))
        {
            _failedAt.Clear();
            _lastRetry = null;
        }

        foreach (KeyedTaskRunner runner in runs.Values.Where(runner => runner.KeepsFailing))
        {
            _failedAt[runner.Key] = shared.Clock.GetTimestamp();
            WithdrawMove(runner.Key);
        }

        if (_failedAt.IsEmpty || (_lastRetry is { At: var at } && shared.Clock.GetElapsedTime(at) < RetryInterval))
            return;

        KeyValuePair<string, long> oldest = _failedAt.ToArray().DefaultIfEmpty().MinBy(each => each.Value);
        if (oldest.Key is not null && shared.Clock.GetElapsedTime(oldest.Value) >= RetryInterval)
        {
            _lastRetry = (oldest.Key, shared.Clock.GetTimestamp());
            _failedAt.TryRemove(oldest.Key, out _);

            // Rebalancing gives no keys to a node where all keys have failed, so it must request this one.
            if (runs.Count == 0)
                RequestMove(oldest.Key);
        }
    }

    /// <summary>Releases the locks of outdated placement hints, and takes those of new ones.</summary>
    public async Task PublishAsync(KeyedTaskRunner[] runs, bool mayTake, CancellationToken cancellationToken)
    {
        HashSet<string> wanted =
        [
            .. _failedAt.Keys.Select(LockOfFailure),
            .. _requestedKeys.Keys.Select(key => KeyHolders.LockOfHint(task, PlacementHint.Claimed, self, key)),
            .. runs.Where(runner => runner.IsPaused)
                .Select(runner => KeyHolders.LockOfHint(task, PlacementHint.Paused, self, runner.Key)),
        ];

        // A run counts until its own hint is held, so that other nodes always see one of the two hints.
        if (!_failedAt.IsEmpty && runs.Any(each => each.MayKeepFailing && !_locks.ContainsKey(LockOfFailure(each.Key))))
            wanted.Add(KeyHolders.LockOfHint(task, PlacementHint.MoreMayFail, self, KeyHolders.NoKey));
        LockLease[] former = [.. _locks.Values.Where(held => !held.IsValid || !wanted.Contains(held.Resource))];
        foreach (LockLease held in former)
            _locks.Remove(held.Resource);
        await shared.Locks.ReleaseAsync(former, cancellationToken).ConfigureAwait(false);

        string[] missing =
            mayTake ? [.. wanted.Where(name => !_locks.ContainsKey(name)).Order(StringComparer.Ordinal)] : [];
        foreach (string[] part in missing.Chunk(KeyedTaskCoordinator.MaxLocksPerAcquire))
        {
            LockLease?[] taken = await shared.Locks.TryTakeAsync(part, cancellationToken).ConfigureAwait(false);
            foreach (LockLease held in taken.OfType<LockLease>())
                _locks[held.Resource] = held;
        }

        ArePublished = former.Length == 0 && missing.Length == 0;
    }

    private string LockOfFailure(string key) => KeyHolders.LockOfHint(task, PlacementHint.Failed, self, key);
}
