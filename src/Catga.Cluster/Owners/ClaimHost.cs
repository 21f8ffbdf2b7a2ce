using System.Text.Json.Serialization;
using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Cluster.Locks;
using Catga.Startup;

namespace Catga.Cluster.Owners;

/// <summary>Manages this node's claims, and ends them when a newer claim arrives or the node stops.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class ClaimHost(
    KeyedTaskServices shared,
    IClusterMessenger messenger,
    IClusterEngine engine,
    ClaimMonitor monitor,
    ILogger<KeyClaim> logger,
    DrainedNodes? drained = null)
    : IRequestHandler<YieldKeys, bool[]>,
    IShutdownHandOverParticipant,
    IStartupCheck,
    IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<KeyClaimRunner>> _runs = new(StringComparer.Ordinal);
    private readonly ClaimLockBatcher _locks = new(shared.Locks, shared.TimeToLive, shared.Clock);
    private readonly ClaimYieldBatcher _yields = new(messenger);
    private bool _isStopping;

    /// <summary>Whether this node refuses new claims and ends its existing ones, because it is drained.</summary>
    public bool IsDraining => drained is { IncludesSelf: true } && shared.Options.ClaimDrainRate > 0;

    /// <summary>Whether this node refuses claims for other keys, because it has reached its limit.</summary>
    public bool IsFull
    {
        get
        {
            lock (_lock)
                return _runs.Count >= shared.Options.MaxKeys;
        }
    }

    /// <summary>Lists the claims, including those that wait for their key or are ending.</summary>
    public KeyClaimRunner[] ListClaims()
    {
        lock (_lock)
            return [.. _runs.Values.SelectMany(runs => runs)];
    }

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (engine.FencingRefusal is { } reason)
            report.Refuse($"AddKeyClaims() needs locks, but this cluster cannot grant them. {reason}");
        return default;
    }

    public async Task<KeyClaim> ClaimAsync(string name, string key, object state, CancellationToken cancellationToken)
    {
        KeyClaimRunner runner = new(name, key, state, shared, _locks, _yields, logger);
        if (!TryStart(runner))
        {
            monitor.WarnOfLimit();
            throw new CatgaException(CatgaError.Unavailable(
                $"This node has {shared.Options.MaxKeys} claims, which is the limit set by Cluster:Tasks:MaxKeys."));
        }

        try
        {
            return await runner.Claim.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = runner.EndAsync(KeyClaimEndReason.Disposed);
            throw;
        }
    }

    public async ValueTask<CatgaResult<bool[]>> HandleAsync(YieldKeys request, CancellationToken cancellationToken) =>
        await Task.WhenAll(request.Requests.Select(YieldAsync)).ConfigureAwait(false);

    public async Task HandOverAsync(CancellationToken cancellationToken) =>
        await EndAllAsync(shared.TimeToFinish).WaitAsync(shared.TimeToFinish, shared.Clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Dispose() => _ = EndAllAsync(TimeSpan.Zero);

    private async Task<bool> YieldAsync(YieldKey request)
    {
        List<KeyClaimRunner> runs;
        lock (_lock)
            runs = [.. _runs.GetValueOrDefault(request.Resource) ?? []];

        // An age omits the request's time in transit, so two claims of this node could each seem newer than the other.
        int asking = runs.FindIndex(runner => runner.Id == request.Claim);

        // A claim that is asking may have lost already, so only the response to its request can end it.
        ILookup<bool, KeyClaimRunner> byNewer = runs.Where(each => each.Id != request.Claim && !each.IsAsking).ToLookup(
            runner => !runner.IsEnding && (asking < 0 ? runner.Age < request.Age : runs.IndexOf(runner) > asking));

        // The old connection is probably dead, so its commands get no time to finish.
        await Task.WhenAll(byNewer[false].Select(runner => runner.YieldAsync())).ConfigureAwait(false);
        return !byNewer[true].Any();
    }

    private Task EndAllAsync(TimeSpan timeToFinish)
    {
        lock (_lock)
            _isStopping = true;
        return Task.WhenAll(ListClaims().Select(each => each.EndAsync(KeyClaimEndReason.NodeStopping, timeToFinish)));
    }

    private bool TryStart(KeyClaimRunner runner)
    {
        lock (_lock)
        {
            if (!_runs.TryGetValue(runner.Resource, out List<KeyClaimRunner>? runs))
            {
                if (IsFull)
                    return false;
                _runs[runner.Resource] = runs = [];
            }

            runs.Add(runner);
            if (_isStopping || IsDraining)
                _ = runner.EndAsync(_isStopping ? KeyClaimEndReason.NodeStopping : KeyClaimEndReason.NodeDrained);
        }

        shared.Fences?.ObserveRefusals(OnRefused);

        // The caller must not pass on its context, such as its transaction or its user.
        using (ExecutionContext.SuppressFlow())
            _ = Task.Run(() => runner.RunAsync(Remove), CancellationToken.None);

        return true;
    }

    // No other node can have the key while the lock is valid, so the database has lost or changed the token.
    private void OnRefused(KeyFence fence)
    {
        if (fence.Task is not [KeyFence.ClaimPrefix, .. var name])
            return;

        KeyClaimRunner? runner;
        lock (_lock)
            runner =
                _runs.GetValueOrDefault(ClaimsOfNode.LockOf(name, fence.Key))?.Find(each => each.OwnsKey(fence.Token));
        _ = runner?.EndAsync(KeyClaimEndReason.Fenced, shared.TimeToFinish);
    }

    private void Remove(KeyClaimRunner runner)
    {
        lock (_lock)
        {
            List<KeyClaimRunner> runs = _runs[runner.Resource];
            if (runs.Remove(runner) && runs.Count == 0)
                _runs.Remove(runner.Resource);
        }

        if (runner is { Claim.IsCompletedSuccessfully: true, EndReason: { } reason })
            monitor.RecordEnd(runner.Name, runner.Key, reason);
    }
}

/// <summary>The claims of one type.</summary>
internal sealed class KeyClaims<TState>(ClaimHost host, string name) : IKeyClaims<TState>
    where TState : class
{
    public Task<KeyClaim> ClaimAsync(string key, TState state, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(state);
        if (KeySourceCache.FindFault(key) is { } fault)
            throw new ArgumentException($"The key of {name} is not valid: {fault}.", nameof(key));

        // A call that is already canceled must not end another caller's claim.
        return cancellationToken.IsCancellationRequested
            ? Task.FromCanceled<KeyClaim>(cancellationToken)
            : host.ClaimAsync(name, key, state, cancellationToken);
    }
}

/// <summary>Asks a node to release a key for a newer claim. The result is false if its own claim is newer.</summary>
/// <param name="Resource">The name of the key's lock.</param>
/// <param name="Claim">Identifies the claim that asks.</param>
/// <param name="Age">How long ago that claim was made. Nodes compare ages, because their clocks differ.</param>
internal sealed record YieldKey(string Resource, Guid Claim, TimeSpan Age);

/// <summary>Asks a node to release many keys. The results are those of <see cref="YieldKey"/>.</summary>
[MessageName("catga.claims.yields.v1")]
internal sealed record YieldKeys(YieldKey[] Requests) : ICommand<bool[]>, ICarriesMessage, IIdempotentRequest;

[JsonSerializable(typeof(YieldKeys))]
[JsonSerializable(typeof(bool[]))]
internal sealed partial class ClaimJson : JsonSerializerContext;
