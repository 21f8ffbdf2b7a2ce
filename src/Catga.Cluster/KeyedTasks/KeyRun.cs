using Catga.Background;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Runs the task of one key on this node, again and again, until it is ended or has lost its lock.</summary>
internal sealed class KeyRun : IDisposable
{
    private readonly KeyedTaskDefinition _task;
    private readonly KeyedTaskParts _parts;
    private readonly KeyFence _fence;
    private readonly CancellationTokenSource _end = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private long _downSince;
    private long? _endedAt;
    private bool _isRemoved;
    private volatile bool _isFenced;
    private volatile bool _isRunning;
    private volatile string? _failure;

    public KeyRun(KeyedTaskDefinition task, string key, DistributedLock held, KeyedTaskParts parts)
    {
        (_task, _parts, Held) = (task, parts, held);
        _fence = new(task.Name, key, held.FencingToken.Value);
        _downSince = parts.Clock.GetTimestamp();

        // On another thread, because the task may do a lot of work before its first await.
        Completion = Task.Run(RunAsync, CancellationToken.None);
    }

    public string Key => _fence.Key;

    public DistributedLock Held { get; }

    /// <summary>Completes when the task has ended for good. It never fails.</summary>
    public Task Completion { get; }

    /// <summary>Whether the store has never accepted the fencing token, so that the task could not start yet.</summary>
    public bool WaitsForFence => !_isFenced && _parts.Fences is not null;

    /// <summary>Completes when the task has reached its first await, has failed, or has ended for good.</summary>
    public Task Started => _started.Task;

    /// <summary>How long ago the task was cancelled; null if it was not.</summary>
    public TimeSpan? Ending
    {
        get
        {
            lock (_lock)
                return _endedAt is { } endedAt ? _parts.Clock.GetElapsedTime(endedAt) : null;
        }
    }

    /// <summary>Why the task has not run steadily for a while, and does not run now; otherwise null.</summary>
    public string? Obstacle =>
        !_isRunning && Ending is null && _parts.Clock.GetElapsedTime(Volatile.Read(ref _downSince)) > _parts.Patience
            ? _failure ?? "is waiting for the store to accept its fencing token"
            : null;

    /// <summary>Cancels the task. The callbacks of its token run on the thread pool.</summary>
    /// <param name="isRemoved">Whether the key no longer exists.</param>
    public void End(bool isRemoved = false)
    {
        lock (_lock)
        {
            if (_endedAt is not null)
                return;
            (_endedAt, _isRemoved) = (_parts.Clock.GetTimestamp(), isRemoved);
            _ = _end.CancelAsync().ContinueWith(
                cancelling => KeyedTaskLog.CallbackFailed(_parts.Logger, cancelling.Exception!, _task.Name, Key),
                CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        }
    }

    public void Dispose() => _end.Dispose();

    private async Task RunAsync()
    {
        using (Held.Lost.UnsafeRegister(_ => End(), state: null))
        {
            await new WorkRunner(_parts.Options.RetryDelay, NoteFailure, _parts.Clock)
                .RunAsync(AttemptAsync, _end.Token).ConfigureAwait(false);
        }

        End();
        _started.TrySetResult();
        if (_isRemoved && Held.IsValid && _parts.Fences is { } fences)
        {
            // A fence that stays only takes some room.
            using TimeLimit limit = new(_parts.TimeToLive, _parts.Clock, CancellationToken.None);
            await ChangeFenceAsync(() => fences.RemoveAsync(_fence, limit.Token), limit.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task AttemptAsync(CancellationToken cancellationToken)
    {
        if (Held.IsValid && _parts.Fences is { } fences)
        {
            await ChangeFenceAsync(() => RaiseAsync(fences, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            _parts.Commands.Context = _parts.Commands.Context with { Fence = _fence };
            _isFenced = true;
        }

        // After a pause of the process, the timer of the lock may not have fired yet.
        if (!Held.IsValid || cancellationToken.IsCancellationRequested)
            return;

        long start = _parts.Clock.GetTimestamp();
        _isRunning = true;
        try
        {
            AsyncServiceScope scope = _parts.Scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                Task running = ((IKeyedTask)scope.ServiceProvider.GetRequiredService(_task.Type))
                    .RunAsync(Key, Held.FencingToken, cancellationToken);
                _started.TrySetResult();
                await running.ConfigureAwait(false);
            }
        }
        finally
        {
            if (_parts.Clock.GetElapsedTime(start) > _parts.Patience)
                Volatile.Write(ref _downSince, _parts.Clock.GetTimestamp());
            _isRunning = false;
        }

        if (!_end.IsCancellationRequested)
            throw new Failure("returned without being canceled");
    }

    private async Task ChangeFenceAsync(Func<Task> change, CancellationToken cancellationToken)
    {
        await _parts.FenceChanges.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await change().ConfigureAwait(false);
        }
        finally
        {
            _parts.FenceChanges.Release();
        }
    }

    private async Task RaiseAsync(IKeyFences fences, CancellationToken cancellationToken)
    {
        CatgaError? refusal;
        try
        {
            refusal = await fences.RaiseAsync(_fence, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw new FenceFailure(failure.Message, failure);
        }

        if (refusal is not null && Held.IsValid)
            throw new FenceFailure(refusal.Message, cause: null);
    }

    private void NoteFailure(Exception failure, TimeSpan pause)
    {
        _failure = failure switch
        {
            FenceFailure => "cannot store its fencing token",
            Failure => failure.Message,
            _ => $"failed with {failure.GetType().Name}",
        };
        if (failure is not FenceFailure)
            _started.TrySetResult();

        // If the store is the cause, all keys have the same one.
        if (failure is FenceFailure)
        {
            if (_parts.LogThrottle.ShouldLog(_task.Name, _failure))
                KeyedTaskLog.FenceFailed(_parts.Logger, failure.InnerException, _task.Name, Key, failure.Message);
        }
        else if (Ending is not null)
        {
            KeyedTaskLog.FailedWhileEnding(_parts.Logger, failure, _task.Name, Key);
        }
        else
        {
            KeyedTaskLog.Failed(_parts.Logger, failure is Failure ? null : failure, _task.Name, Key, _failure, pause);
        }
    }

#pragma warning disable CA1032, CA1064 // These exceptions never leave this class.
    private sealed class Failure(string reason) : Exception(reason);

    private sealed class FenceFailure(string reason, Exception? cause) : Exception(reason, cause);
#pragma warning restore CA1032, CA1064
}
