using Catga.Background;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Telemetry;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Runs and restarts the task of one key on this node, until it is stopped or loses its lock.</summary>
internal sealed class KeyedTaskRunner : IDisposable
{
    /// <summary>The <see cref="Obstacle"/> of a task that has not failed, so that nothing else logs it.</summary>
    public const string StillLoading = "is still loading its state";

    private const int FailuresUntilMove = 3;

    private readonly KeyedTaskDefinition _task;
    private readonly KeyedTaskServices _services;
    private readonly CancellationTokenSource _end = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly KeyPauseGate _pause = new();
    private readonly Lock _lock = new();
    private volatile KeyFence _fence;
    private long _downSince;
    private long _startedAt;
    private volatile int _failures;
    private long? _endedAt;
    private bool _isRemoved;
    private bool _needsNewToken;
    private volatile bool _isFenced;
    private volatile bool _isLoading;
    private volatile bool _isRunning;
    private volatile bool _keepsFailing;
    private volatile string? _failure;

    public KeyedTaskRunner(
        KeyedTaskDefinition task, string key, LockLease held, bool isPaused, KeyedTaskServices shared)
    {
        _task = task;
        _services = shared;
        HeldLock = held;
        _fence = new(task.Name, key, held.FencingToken.Value);
        _downSince = shared.Clock.GetTimestamp();
        if (isPaused)
            _ = PauseAsync();

        // On another thread, because the task may do a lot of work before its first await.
        Completion = Task.Run(RunAsync, CancellationToken.None);
    }

    public string Key => _fence.Key;

    public LockLease HeldLock { get; }

    /// <summary>Completes when the task has ended for good. It never fails.</summary>
    public Task Completion { get; }

    /// <summary>Whether the store has never accepted the fencing token, so that the task could not start yet.</summary>
    public bool WaitsForFence => !_isFenced && _services.Fences is not null && !IsPaused;

    public bool IsPaused => _pause.IsPaused;

    /// <summary>Whether the task has been running for so long that its earlier failures no longer count.</summary>
    public bool IsSteady =>
        _isRunning && _services.Clock.GetElapsedTime(Volatile.Read(ref _startedAt)) > _services.DowntimeThreshold;

    /// <summary>Whether the task has failed so often, and for so long, that another node should try.</summary>
    public bool KeepsFailing => _keepsFailing && !IsSteady && !IsPaused;

    /// <summary>Whether the task is loading, or has failed since it last ran steadily.</summary>
    public bool MayKeepFailing => (_isLoading || _failures > 0) && !IsSteady && !IsPaused;

    /// <summary>Completes when <c>RunAsync</c> has reached its first await, or the task has failed or ended.</summary>
    public Task Started => _started.Task;

    /// <summary>How long ago the task was cancelled; null if it was not.</summary>
    public TimeSpan? TimeSinceCancel
    {
        get
        {
            lock (_lock)
                return _endedAt is { } endedAt ? _services.Clock.GetElapsedTime(endedAt) : null;
        }
    }

    /// <summary>Why the task has not run steadily for a while, and does not run now; otherwise null.</summary>
    public string? Obstacle =>
        !_isRunning && !IsPaused && TimeSinceCancel is null
        && _services.Clock.GetElapsedTime(Volatile.Read(ref _downSince)) > _services.DowntimeThreshold
            ? _isLoading ? StillLoading : _failure ?? "is waiting for the store to accept its fencing token"
            : null;

    /// <summary>Cancels the task. The callbacks of its token run on the thread pool.</summary>
    /// <param name="isRemoved">Whether the key no longer exists.</param>
    public void End(bool isRemoved = false)
    {
        lock (_lock)
        {
            if (_endedAt is not null)
                return;
            _endedAt = _services.Clock.GetTimestamp();
            _isRemoved = isRemoved;
            LogCallbacks(_end.CancelAsync());
        }
    }

    /// <summary>Cancels the task, but keeps the key.</summary>
    /// <returns>A task that completes when the task has ended.</returns>
    public Task PauseAsync()
    {
        LogCallbacks(_pause.PauseAsync());
        _started.TrySetResult();
        return _pause.WhenIdleAsync(CancellationToken.None);
    }

    public void Resume()
    {
        if (!IsPaused)
            return;
        ForgetFailures();
        _pause.Resume();
    }

    public void Dispose() => _end.Dispose();

    private void LogCallbacks(Task cancelling) => _ = cancelling.ContinueWith(
        failed => KeyedTaskLog.CallbackFailed(_services.Logger, failed.Exception!, _task.Name, LogSafeText.Escape(Key)),
        CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);

    private void ForgetFailures()
    {
        Volatile.Write(ref _downSince, _services.Clock.GetTimestamp());
        _failures = 0;
        _keepsFailing = false;
    }

    private async Task RunAsync()
    {
        _services.OwnedKeys?.AddRefusal(HeldLock.Resource, FindRefusal);
        using (HeldLock.Lost.UnsafeRegister(_ => End(), state: null))
        {
            await new RestartingTaskRunner(_services.Options.RetryDelay, OnFailure, _services.Clock)
                .RunAsync<IExclusiveWorkPermit>(_pause.TakeAsync, (_, token) => AttemptAsync(token), _end.Token)
                .ConfigureAwait(false);
        }

        End();
        _services.OwnedKeys?.RemoveRefusal(HeldLock.Resource);
        _started.TrySetResult();
        if (_isRemoved && HeldLock.IsValid)
            await _services.RemoveFenceAsync(_fence).ConfigureAwait(false);
    }

    private async Task AttemptAsync(CancellationToken cancellationToken)
    {
        if (_needsNewToken && HeldLock.IsValid)
            await TakeNewTokenAsync(cancellationToken).ConfigureAwait(false);
        if (HeldLock.IsValid && _services.FenceWriter is { } fences)
        {
            await RaiseAsync(fences, cancellationToken).ConfigureAwait(false);
            _services.Commands.Context = _services.Commands.Context with { Fence = _fence };
            _isFenced = true;
        }

        if (!TryMarkRunning(cancellationToken))
            return;

        try
        {
            AsyncServiceScope scope = _services.Scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                IKeyedTask task = (IKeyedTask)scope.ServiceProvider.GetRequiredService(_task.Type);
                if (task is IStatefulKeyedTask stateful)
                {
                    await LoadAsync(stateful, cancellationToken).ConfigureAwait(false);
                    if (!TryMarkRunning(cancellationToken))
                        return;
                }

                Task running = _services.OwnedKeys is { } owned
                    ? RunAsOwnerAsync(task, owned, cancellationToken)
                    : task.RunAsync(Key, new(_fence.Token), cancellationToken);
                _started.TrySetResult();
                await running.ConfigureAwait(false);
            }
        }
        finally
        {
            if (IsSteady)
                ForgetFailures();
            _isRunning = false;
        }

        if (!_end.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            throw new Failure("returned without being canceled");
    }

    private bool TryMarkRunning(CancellationToken cancellationToken)
    {
        // After a pause of the process, the timer of the lock may not have fired yet, so check the lock.
        if (!HeldLock.IsValid)
            End();
        if (TimeSinceCancel is not null || IsPaused || cancellationToken.IsCancellationRequested)
            return false;

        Volatile.Write(ref _startedAt, _services.Clock.GetTimestamp());
        return _isRunning = true;
    }

    // Loading does not count as running. Otherwise, a load that fails slowly would never make the key move.
    private async Task LoadAsync(IStatefulKeyedTask task, CancellationToken cancellationToken)
    {
        _needsNewToken = true;
        _isLoading = true;
        _isRunning = false;
        try
        {
            _services.OwnedKeys?.MarkCaller(
                HeldLock.Resource, () => _isLoading ? KeyedTaskTransition.Loading : KeyedTaskTransition.None);
            await task.LoadAsync(Key, new(_fence.Token), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _isLoading = false;
        }
    }

    // With the same token, a late commit of the previous instance could change the state after the next has loaded it.
    // Any new lock has a greater token than the key's lock, and a smaller one than the key's next holder gets.
    private async Task TakeNewTokenAsync(CancellationToken cancellationToken)
    {
        if (await _services.Locks.TryTakeAsync([$"catga.tokens/{Guid.NewGuid():N}"], cancellationToken)
            .ConfigureAwait(false) is not [{ } other])
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new FenceFailure("The leader has not issued a new token for the restart.", cause: null);
        }

        await _services.Locks.ReleaseAsync([other], cancellationToken).ConfigureAwait(false);
        _fence = _fence with { Token = other.FencingToken.Value };
        _needsNewToken = false;
    }

    private ForwardedCommandResponse? FindRefusal() =>
        IsPaused ? KeyedTaskRefusals.Paused(_fence, _services)
        : _isLoading ? KeyedTaskRefusals.Loading(_fence)
        : null;

    // Running commands finish before the task is canceled, and end before its scope and its lock do.
    private async Task RunAsOwnerAsync(IKeyedTask task, OwnedKeys owned, CancellationToken cancellationToken)
    {
        KeyOwnershipSession owner = new(HeldLock, _fence, task, _services.Clock, LogCallbacks) { IsFenced = _isFenced };
        Task? running = null;
        owned.MarkCaller(
            HeldLock.Resource,
            () => owner.Lost.IsCancellationRequested && HeldLock.IsValid && running is not { IsCompleted: true }
                ? KeyedTaskTransition.Stopping
                : KeyedTaskTransition.None);
        try
        {
            using (cancellationToken.UnsafeRegister(_ => _ = owner.EndAsync(_services.TimeToFinish), state: null))
            {
                running = task.RunAsync(Key, new(_fence.Token), owner.Lost);
                if (!running.IsCompleted)
                    owned.Add(owner);
                await running.ConfigureAwait(false);
            }
        }
        finally
        {
            await owner.EndAsync(TimeSpan.Zero).ConfigureAwait(false);
            owned.Remove(owner);
        }
    }

    private async Task RaiseAsync(FenceWriter fences, CancellationToken cancellationToken)
    {
        CatgaError? refusal;
        try
        {
            refusal = await fences.RaiseAloneAsync(_fence, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw new FenceFailure(failure.Message, failure);
        }

        if (KeyFence.IsPaused(refusal))
            _ = PauseAsync();
        else if (refusal is not null && HeldLock.IsValid)
            throw new FenceFailure(refusal.Message, cause: null);
    }

    private void OnFailure(Exception failure, TimeSpan pause)
    {
        _failure = failure switch
        {
            FenceFailure => "cannot store its fencing token",
            Failure => failure.Message,
            _ => $"failed with {failure.GetType().Name}",
        };
        if (failure is not FenceFailure)
            _started.TrySetResult();

        // A store failure affects all keys alike, so its warning is throttled per task.
        string key = LogSafeText.Escape(Key);
        if (failure is FenceFailure)
        {
            if (_services.LogThrottle.ShouldLog(_task.Name, _failure))
                KeyedTaskLog.FenceFailed(_services.Logger, failure.InnerException, _task.Name, key, failure.Message);
        }
        else if (TimeSinceCancel is not null || IsPaused)
        {
            KeyedTaskLog.FailedWhileEnding(_services.Logger, failure, _task.Name, key);
        }
        else
        {
            KeyedTaskLog.Failed(
                _services.Logger, failure is Failure ? null : failure, _task.Name, key, _failure, pause);
            ClusterInstruments.CountRestart(_services.Node, _task.Name);
            _keepsFailing = ++_failures >= FailuresUntilMove
                && _services.Clock.GetElapsedTime(Volatile.Read(ref _downSince)) > _services.TimeToLive;
        }
    }

#pragma warning disable CA1032, CA1064 // These exceptions never leave this class.
    private sealed class Failure(string reason) : Exception(reason);

    private sealed class FenceFailure(string reason, Exception? cause) : Exception(reason, cause);
#pragma warning restore CA1032, CA1064
}
