namespace Catga.Cluster.KeyedTasks;

/// <summary>Takes and releases the keys of one keyed task on this node. Its balancing rounds never overlap.</summary>
/// <param name="task">The task.</param>
/// <param name="self">The name of this node.</param>
/// <param name="shared">The services.</param>
/// <param name="wake">Begins the next round early.</param>
internal sealed class KeyedTaskCoordinator(KeyedTaskDefinition task, string self, KeyedTaskServices shared, Action wake)
{
    // The leader serves no other lock request while it grants a batch, so renewals must not wait behind a long one.
    public const int MaxLocksPerAcquire = 500;

    private readonly KeySourceCache _keyCache = new(task, shared);
    private readonly UnservedKeyTracker _unservedKeys = new(task.Name, shared);
    private readonly Dictionary<string, KeyedTaskRunner> _runs = new(StringComparer.Ordinal);

    // A key that returns because no other node lists it must not be given up repeatedly.
    private readonly HashSet<string> _givenUpKeys = new(StringComparer.Ordinal);

    // Without a store, this is the only record that outlives the holder of a paused key.
    private readonly HashSet<string> _pausedKeys = new(StringComparer.Ordinal);
    private LockLease? _membership;
    private long _joinedAt;
    private string[] _nodes = [];
    private (int Count, long? ChangedAt) _failures;
    private long _steadySince;
    private bool _isFresh;
    private bool _takesKeys;
    private volatile KeyedTaskRunner[] _current = [];

    public KeyedTaskDefinition Definition => task;

    public PlacementHintPublisher Hints { get; } = new(task.Name, self, shared);

    /// <summary>The keys as this node last read them; null before the first read. Thread-safe.</summary>
    public IReadOnlySet<string>? Keys => _keyCache.Keys;

    /// <summary>The keys that no node ran in the last round, although they should have.</summary>
    public int UnservedKeys => _unservedKeys.UnservedCount;

    /// <summary>The runners of this node's keys, including those that are stopping. Thread-safe.</summary>
    public IReadOnlyList<KeyedTaskRunner> Runs => _current;

    /// <summary>Sentences that describe the problems of the last round. Thread-safe.</summary>
    public IReadOnlyList<KeyProblem> Problems => _unservedKeys.Sentences;

    /// <summary>Whether the last round has found nothing to do, now or later.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Stops all tasks, and takes no more keys. The other nodes then divide the keys among them.</summary>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        foreach (KeyedTaskRunner runner in _current)
            runner.End();
        Hints.Clear();
        _unservedKeys.Clear();
        IsSettled = _current.Length == 0;
        await Hints.PublishAsync(_current, mayTake: false, cancellationToken).ConfigureAwait(false);
        if (_membership is { } membership)
        {
            _membership = null;
            await shared.Locks.ReleaseAsync([membership], cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Releases the locks of the tasks that have ended. A lock is never released while its task runs.
    /// </summary>
    public async Task ReleaseEndedAsync(CancellationToken cancellationToken)
    {
        KeyedTaskRunner[] ended = [.. _current.Where(runner => runner.Completion.IsCompleted)];
        if (ended.Length == 0)
            return;

        string[] lost = [.. ended.Where(runner => !runner.HeldLock.IsValid).Select(runner => runner.Key)];
        if (lost.Length > 0)
            KeyedTaskLog.Lost(shared.Logger, task.Name, KeyListFormatter.Join(lost), shared.TimeToLive);
        await shared.Locks.ReleaseAsync([.. ended.Select(each => each.HeldLock)], cancellationToken)
            .ConfigureAwait(false);
        foreach (KeyedTaskRunner runner in ended)
        {
            _runs.Remove(runner.Key);
            runner.Dispose();
        }

        _current = [.. _runs.Values];
        if (_membership is null)
            await Hints.PublishAsync(_current, mayTake: false, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Begins a round, and reads the keys if that is due.</summary>
    /// <param name="view">The locks of the cluster, or why they are not known.</param>
    /// <param name="skipsDelays">Whether a test requested the round, which then skips all waiting periods.</param>
    /// <param name="cancellationToken">Cancelled when the node stops.</param>
    public async Task PrepareAsync(
        CatgaResult<KeyHoldersSnapshot> view, bool skipsDelays, CancellationToken cancellationToken)
    {
        _isFresh = skipsDelays || _keyCache.IsDue;
        if (_isFresh)
            await _keyCache.RefreshAsync(cancellationToken).ConfigureAwait(false);

        KeyHolders holders = HoldersIn(view);
        bool isMember = _membership is { IsValid: true } && holders.Nodes.Contains(self);
        bool grants = view is { IsSuccess: true, Value.IsInGracePeriod: false };
        TrackNodes(holders, isSteady: grants && isMember);

        // Wait for other nodes that are starting or have also lost their locks, because they need a round to join.
        _takesKeys = grants && isMember && (skipsDelays || shared.Clock.GetElapsedTime(_joinedAt) > shared.Round * 1.5);
    }

    /// <summary>
    /// Reads the keys again before this node takes one. A key may be free because it was removed, and its holder
    /// noticed that first.
    /// </summary>
    /// <returns>Whether the keys were read, so that the plan is out of date.</returns>
    public async Task<bool> ConfirmKeysAsync(
        CatgaResult<KeyHoldersSnapshot> view, KeyAssignmentPlan plan, CancellationToken cancellationToken)
    {
        if (!_takesKeys || _isFresh || ChooseKeys(plan, HoldersIn(view)).Length == 0)
            return false;
        await _keyCache.RefreshAsync(cancellationToken).ConfigureAwait(false);
        return _isFresh = true;
    }

    /// <summary>Takes and releases keys to bring this node closer to its share in the plan.</summary>
    public async Task FollowAsync(
        CatgaResult<KeyHoldersSnapshot> view, KeyAssignmentPlan plan, bool skipsDelays,
        CancellationToken cancellationToken)
    {
        KeyHolders holders = HoldersIn(view);
        IEnumerable<KeyedTaskRunner> removed = _current.Where(runner => _keyCache.Keys?.Contains(runner.Key) == false);
        EndRuns("they are no longer listed", removed, isRemoved: true);
        if (_keyCache.Keys is { } listed)
            Hints.Update(_runs, listed);
        if (_takesKeys)
            PassOn(holders);
        if (_takesKeys && (skipsDelays || IsStable()))
            GiveUp(FindSurplus(plan, holders));
        if (_takesKeys && _isFresh)
            await LockAndStartAsync(ChooseKeys(plan, holders), holders, cancellationToken).ConfigureAwait(false);
        else if (!_takesKeys && view.IsSuccess && _keyCache.Keys is not null)
            await JoinAsync(cancellationToken).ConfigureAwait(false);
        if (view is { IsSuccess: true, Value.IsInGracePeriod: false })
            await Hints.PublishAsync(_current, mayTake: true, cancellationToken).ConfigureAwait(false);

        _unservedKeys.Update(_keyCache, plan, holders, _runs, view.Error);
        IsSettled = _keyCache.Keys is null
            ? _keyCache.Problems.Any()
            : _takesKeys && plan.Free.Length == 0 && FindSurplus(plan, holders).Length == 0 && Hints.ArePublished
                && _current.All(runner => runner.TimeSinceCancel is null && !runner.WaitsForFence);
    }

    /// <summary>Remembers which keys are paused. A drained node does that too, because it can be resumed.</summary>
    public void RecordPausedKeys(CatgaResult<KeyHoldersSnapshot> view)
    {
        if (shared.Fences is not null || view is not { IsSuccess: true, Value.IsInGracePeriod: false })
            return;

        KeyHolders holders = HoldersIn(view);
        _pausedKeys.RemoveWhere(
            key => holders.NodeOfKey.ContainsKey(key) && _runs.GetValueOrDefault(key)?.IsPaused != true);
        _pausedKeys.UnionWith(holders.PausedKeys);
    }

    private KeyHolders HoldersIn(CatgaResult<KeyHoldersSnapshot> view) =>
        (view.IsSuccess ? view.Value.Tasks.GetValueOrDefault(task.Name) : null) ?? new();

    // Rebalancing waits for a stable cluster, so that a crash loop, a new leader, or a failing key that moves from node
    // to node does not make other keys move.
    private bool IsStable() => shared.Clock.GetElapsedTime(_steadySince) > shared.TimeToLive
        && (_failures.ChangedAt is not { } changedAt
            || shared.Clock.GetElapsedTime(changedAt) > shared.DowntimeThreshold);

    private void TrackNodes(KeyHolders holders, bool isSteady)
    {
        if (holders.FailureCount != _failures.Count)
            _failures = (holders.FailureCount, shared.Clock.GetTimestamp());
        if (isSteady && holders.Nodes.SequenceEqual(_nodes, StringComparer.Ordinal))
            return;

        _nodes = [.. holders.Nodes];
        _steadySince = shared.Clock.GetTimestamp();
        _givenUpKeys.Clear();
    }

    private void PassOn(KeyHolders holders)
    {
        EndRuns("another node has asked for them",
            _current.Where(runner => (holders.FindMoveTarget(runner.Key) ?? self) != self));

        // The Failed hint must be published first. Otherwise, the key could be assigned to this node again.
        KeyedTaskRunner[] failing =
        [
            .. _current.Where(runner => runner is { KeepsFailing: true, TimeSinceCancel: null }
                && holders.HasHint(PlacementHint.Failed, runner.Key, self) && !holders.FailsEverywhere(runner.Key)),
        ];
        if (KeyListFormatter.Join([.. failing.Select(runner => runner.Key)]) is { Length: > 0 } names)
            KeyedTaskLog.PassesOnFailing(shared.Logger, task.Name, names);
        foreach (KeyedTaskRunner runner in failing)
            runner.End();
    }

    private async Task JoinAsync(CancellationToken cancellationToken)
    {
        if (_membership is { IsValid: true })
            return;

        if (_membership is { } lost)
            await shared.Locks.ReleaseAsync([lost], cancellationToken).ConfigureAwait(false);
        _membership = (await shared.Locks.TryTakeAsync([KeyHolders.LockOfNode(task.Name, self)], cancellationToken)
            .ConfigureAwait(false))[0];
        _joinedAt = shared.Clock.GetTimestamp();
    }

    // Also takes keys that stay free, because their assigned node does not list them or cannot start them.
    private string[] ChooseKeys(KeyAssignmentPlan plan, KeyHolders holders)
    {
        TimeSpan longest = shared.TimeToLive * 1.5;
        IEnumerable<string> left = shared.Clock.GetElapsedTime(_steadySince) > longest
            ? plan.Free.Where(key =>
                _unservedKeys.FreeFor(key) > longest * (holders.HasHint(PlacementHint.Failed, key, self) ? 2 : 1))
            : [];
        return [.. plan.Own.Union(left, StringComparer.Ordinal).Where(key => !_runs.ContainsKey(key))];
    }

    private async Task LockAndStartAsync(string[] keys, KeyHolders holders, CancellationToken cancellationToken)
    {
        List<string> taken = [];
        foreach (string[] part in keys.Chunk(MaxLocksPerAcquire))
        {
            LockLease?[] locks = await shared.Locks
                .TryTakeAsync([.. part.Select(key => KeyHolders.LockOfKey(task.Name, key))], cancellationToken)
                .ConfigureAwait(false);
            foreach ((string key, LockLease? held) in part.Zip(locks).Where(each => each.Second is not null))
            {
                KeyedTaskRunner runner = _runs[key] = new(task, key, held!, _pausedKeys.Contains(key), shared);
                _ = runner.Completion.ContinueWith(_ => wake(), TaskScheduler.Default);
                taken.Add(key);
            }

            _current = [.. _runs.Values];
            if (Array.TrueForAll(locks, held => held is null))
                break;
        }

        if (KeyListFormatter.Join(taken) is { Length: > 0 } names)
            KeyedTaskLog.Took(shared.Logger, task.Name, names);
        _givenUpKeys.ExceptWith(taken.Where(key => holders.HasFailed(key) || holders.FindMoveTarget(key) is not null));
        if (KeyListFormatter.Join([.. taken.Where(_givenUpKeys.Contains)]) is { Length: > 0 } returned)
            KeyedTaskLog.TookBack(shared.Logger, task.Name, returned);
    }

    // The locks can still show keys that this node has released, so it counts its own tasks.
    private KeyedTaskRunner[] FindSurplus(KeyAssignmentPlan plan, KeyHolders holders)
    {
        if (plan.MaxOwnKeys is not { } most)
            return [];

        KeyedTaskRunner[] running =
            [.. _current.Where(each =>
                each.TimeSinceCancel is null && !holders.HasHint(PlacementHint.Failed, each.Key, self))];
        string[] receivers =
            [.. plan.Receivers.Where(node => !holders.HasHint(PlacementHint.MoreMayFail, KeyHolders.NoKey, node))];
        return
        [
            .. running.Where(runner => !_givenUpKeys.Contains(runner.Key) && holders.FindMoveTarget(runner.Key) is null
                    && Array.Exists(receivers, node => !holders.HasHint(PlacementHint.Failed, runner.Key, node)))
                .OrderBy(runner => KeyAssignmentPlan.Hash(runner.Key))
                .Take(running.Length - most),
        ];
    }

    private void GiveUp(KeyedTaskRunner[] surplus)
    {
        if (surplus.Length == 0)
            return;

        _givenUpKeys.IntersectWith(_keyCache.Keys!);
        _givenUpKeys.UnionWith(surplus.Select(runner => runner.Key));
        EndRuns("other nodes have fewer keys", surplus);
    }

    private void EndRuns(string reason, IEnumerable<KeyedTaskRunner> runs, bool isRemoved = false)
    {
        KeyedTaskRunner[] ending = [.. runs.Where(runner => runner.TimeSinceCancel is null)];
        if (ending.Length == 0)
            return;

        string names = KeyListFormatter.Join([.. ending.Select(runner => runner.Key)]);
        KeyedTaskLog.GivesUp(shared.Logger, task.Name, names, reason);
        foreach (KeyedTaskRunner runner in ending)
            runner.End(isRemoved);
    }
}
