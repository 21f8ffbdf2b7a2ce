using Catga.Background;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;

namespace Catga.Cluster.Owners;

/// <summary>Takes the lock of one claim, stores its fence, and owns the key until the claim ends.</summary>
#pragma warning disable CA1001 // A token source without a timer holds nothing that has to be released.
internal sealed class KeyClaimRunner(
    string name,
    string key,
    object state,
    KeyedTaskServices shared,
    ClaimLockBatcher locks,
    ClaimYieldBatcher yields,
    ILogger logger)
#pragma warning restore CA1001
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan YieldTimeout = TimeSpan.FromSeconds(2);

    private readonly long _madeAt = shared.Clock.GetTimestamp();
    private readonly CancellationTokenSource _end = new();
    private readonly TaskCompletionSource<KeyClaim> _claim = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Ending> _ending = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _completed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private volatile KeyOwnershipSession? _owner;
    private volatile bool _isAsking;
    private bool _isInGracePeriod;
    private int _fenceFailures;
    private string _obstacle = "The leader has not granted its lock.";

    public Guid Id { get; } = Guid.NewGuid();

    public string Name => name;

    public string Key => key;

    public string Resource { get; } = ClaimsOfNode.LockOf(name, key);

    public TimeSpan Age => shared.Clock.GetElapsedTime(_madeAt);

    public bool IsEnding => _ending.Task.IsCompleted;

    /// <summary>Whether this claim waits for the response to its request for the key.</summary>
    public bool IsAsking => _isAsking;

    /// <summary>Whether this node owns the key, and accepts its commands.</summary>
    public bool IsActive => _owner is not null && !IsEnding;

    public KeyClaimEndReason? EndReason => IsEnding ? _ending.Task.GetAwaiter().GetResult().Reason : null;

    /// <summary>Completes when this node owns the key, or when the claim has ended before that.</summary>
    public Task<KeyClaim> Claim => _claim.Task;

    // An election with a lease and the grace period after it take about 20 seconds by default.
    private TimeSpan MaxWait => shared.TimeToLive * 6;

    /// <summary>Whether this claim still owns its key with a fencing token.</summary>
    public bool OwnsKey(long token) => !IsEnding && _owner is { IsOver: false } owner && owner.Fence.Token == token;

    /// <summary>Ends the claim.</summary>
    /// <param name="reason">Why it ends. The first reason counts.</param>
    /// <param name="timeToFinish">How long running commands can continue.</param>
    /// <returns>A task that completes when the lock is released.</returns>
    public Task EndAsync(KeyClaimEndReason reason, TimeSpan timeToFinish = default)
    {
        // After a process pause, a request for the key can be outdated, and can arrive before the lock's timer fires.
        _ending.TrySetResult(new(_owner is { IsOver: true } ? KeyClaimEndReason.Expired : reason, timeToFinish));
        _ = _end.CancelAsync();
        _ = _owner?.EndAsync(timeToFinish);
        return _released.Task;
    }

    /// <summary>Ends the claim in favor of a newer one, unless it is asking for the key itself.</summary>
    /// <remarks>Otherwise, its request could arrive later and end the newer claim, so that none would remain.</remarks>
    public Task YieldAsync()
    {
        lock (_lock)
            return _isAsking ? Task.CompletedTask : EndAsync(KeyClaimEndReason.Replaced);
    }

    /// <summary>Runs the claim from its beginning to its end. It never fails.</summary>
    public async Task RunAsync(Action<KeyClaimRunner> whenReleased)
    {
        LockLease? held = null;
        try
        {
            held = await AcquireAsync().ConfigureAwait(false);
            if (held is not null)
                await OwnAsync(held).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            _claim.TrySetException(failure);
        }

        _ending.TrySetResult(new(KeyClaimEndReason.Expired));
        _claim.TrySetResult(CreateClaim(FenceOf(held), new(canceled: true)));
        if (held is not null)
            await locks.ReleaseAsync(held).ConfigureAwait(false);
        whenReleased(this);
        _released.SetResult();
        if (held is not null)
            await shared.RemoveFenceAsync(FenceOf(held)).ConfigureAwait(false);
        _completed.SetResult();
    }

    private async Task OwnAsync(LockLease held)
    {
        KeyOwnershipSession owner = _owner =
            new(held, FenceOf(held), state, shared.Clock, LogCallbacks) { IsFenced = shared.Fences is not null };
        using (held.Lost.UnsafeRegister(_ => _ending.TrySetResult(new(KeyClaimEndReason.Expired)), state: null))
        {
            if (!IsEnding)
            {
                shared.OwnedKeys?.Add(owner);
                _claim.SetResult(CreateClaim(owner.Fence, owner.Lost));
            }

            await owner.EndAsync((await _ending.Task.ConfigureAwait(false)).TimeToFinish).ConfigureAwait(false);
        }

        shared.OwnedKeys?.Remove(owner);
        if (!held.IsValid && shared.LogThrottle.ShouldLog(name, nameof(ClaimLog.Lost)))
            ClaimLog.Lost(logger, name, LogSafeText.Escape(key), shared.TimeToLive);
    }

    /// <summary>Returns the lock after its fence is stored; null if the claim ends first.</summary>
    private async Task<LockLease?> AcquireAsync()
    {
        using TimeLimit limit = new(MaxWait, shared.Clock, _end.Token);
        bool mayBeFree = true;
        for (int attempt = 1; !IsEnding; attempt++)
        {
            TimeSpan delay = ExponentialBackoff.Delay(attempt, FirstDelay, shared.Round);
            if (limit.HasPassed)
            {
                throw new CatgaException(CatgaError.Unavailable(
                    $"The key '{LogSafeText.Escape(key)}' of {name} was not claimed within {MaxWait}. "
                    + _obstacle));
            }

            if (mayBeFree && await TryTakeAsync(limit.Token).ConfigureAwait(false) is { } held)
                return held;

            bool hasFailedAgain = mayBeFree && delay > FirstDelay;
            mayBeFree = !IsEnding && await MakeFreeAsync(limit.Token).ConfigureAwait(false);
            if (!mayBeFree || hasFailedAgain)
            {
                await Task.Delay(_isInGracePeriod ? shared.Round : delay, shared.Clock, limit.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return null;
    }

    private async Task<LockLease?> TryTakeAsync(CancellationToken cancellationToken)
    {
        if (await locks.TryTakeAsync(Resource, cancellationToken).ConfigureAwait(false) is not { } held)
            return null;

        string? refusal = null;
        try
        {
            if (shared.FenceWriter is { } fences)
            {
                refusal = (await fences.RaiseAsync(FenceOf(held), _fenceFailures, cancellationToken)
                    .ConfigureAwait(false))?.Message;
            }
        }
        catch (Exception failure)
        {
            refusal = failure.Message;
            _fenceFailures++;
        }

        if (refusal is null && held.IsValid)
            return held;
        if (refusal is null)
            _ = shared.RemoveFenceAsync(FenceOf(held));

        // The next attempt has a new token, so a write that arrives late cannot reopen the fence of a former owner.
        if (refusal is not null)
        {
            _obstacle = cancellationToken.IsCancellationRequested
                ? "The store has not accepted its fencing token in time."
                : $"The store has not accepted its fencing token. {refusal}";
        }

        await locks.ReleaseAsync(held).ConfigureAwait(false);
        return null;
    }

    /// <summary>Tells the leader that the key is wanted, so that commands wait, and asks the holder for it.</summary>
    /// <returns>Whether the leader may grant the lock now.</returns>
    private async Task<bool> MakeFreeAsync(CancellationToken cancellationToken)
    {
        CatgaResult<KeyHolder> found = await locks.FindWantedAsync(Resource, cancellationToken).ConfigureAwait(false);
        if (!found.TryGetValue(out KeyHolder? holder, out CatgaError? error))
        {
            if (!cancellationToken.IsCancellationRequested)
                _obstacle = error.Message;
            return false;
        }

        _isInGracePeriod = holder.IsInGracePeriod;
        if (holder.Node is not { } node)
            return !holder.IsInGracePeriod;

        _obstacle = $"{node} has not released it.";
        return await AskToYieldAsync(node, cancellationToken).ConfigureAwait(false) && !holder.IsInGracePeriod;
    }

    /// <summary>Returns whether a node has released the key. If that node has a newer claim, this one ends.</summary>
    private async Task<bool> AskToYieldAsync(string node, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (IsEnding)
                return false;
            _isAsking = true;
        }

        using TimeLimit limit = new(YieldTimeout, shared.Clock, cancellationToken);
        bool? hasYielded = await yields.AskAsync(node, () => new(Resource, Id, Age), limit.Token).ConfigureAwait(false);
        if (hasYielded == false)
            _ = EndAsync(KeyClaimEndReason.Replaced);
        _isAsking = false;
        return hasYielded == true;
    }

    private KeyFence FenceOf(LockLease? held) =>
        new($"{KeyFence.ClaimPrefix}{name}", key, held?.FencingToken.Value ?? 0);

    private KeyClaim CreateClaim(KeyFence fence, CancellationToken cancellationToken) => new(
        fence,
        shared.Fences is null ? null : shared.Commands,
        () => Task.WhenAll(EndAsync(KeyClaimEndReason.Disposed), _completed.Task),
        () => EndReason,
        cancellationToken);

    private void LogCallbacks(Task canceling) => _ = canceling.ContinueWith(
        failed => ClaimLog.CallbackFailed(logger, failed.Exception!, name, LogSafeText.Escape(key)),
        CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);

    private sealed record Ending(KeyClaimEndReason Reason, TimeSpan TimeToFinish = default);
}
