using System.Text.Json.Serialization;
using Catga.Background;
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
    KeyedTaskServices parts, IClusterMessenger messenger, IClusterEngine engine, ILogger<KeyClaim> logger)
    : IRequestHandler<YieldKey, bool>, IShutdownHandOverParticipant, IStartupCheck, IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<KeyClaimRunner>> _runs = new(StringComparer.Ordinal);
    private readonly ClaimLockBatcher _locks = new(parts.Locks);
    private readonly CancellationTokenSource _disposed = new();
    private bool _isRenewing;
    private bool _isStopping;

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (engine.FencingRefusal is { } reason)
            report.Refuse($"AddKeyClaims() needs locks, but this cluster cannot grant them. {reason}");
        return default;
    }

    public async Task<KeyClaim> ClaimAsync(string name, string key, object state, CancellationToken cancellationToken)
    {
        KeyClaimRunner run = new(name, key, state, parts, _locks, messenger, logger);
        Start(run);
        try
        {
            return await run.Claim.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = run.EndAsync(TimeSpan.Zero);
            throw;
        }
    }

    public async ValueTask<CatgaResult<bool>> HandleAsync(YieldKey request, CancellationToken cancellationToken)
    {
        KeyClaimRunner[] others;
        lock (_lock)
            others = [.. _runs.GetValueOrDefault(request.Resource)?.Where(run => run.Id != request.Claim) ?? []];

        // The old connection is probably dead, so its commands get no time to finish.
        ILookup<bool, KeyClaimRunner> byNewer = others.ToLookup(run => !run.IsEnding && run.Age < request.Age);
        await Task.WhenAll(byNewer[false].Select(run => run.EndAsync(TimeSpan.Zero))).ConfigureAwait(false);
        return !byNewer[true].Any();
    }

    public async Task HandOverAsync(CancellationToken cancellationToken) =>
        await EndAllAsync(parts.TimeToFinish).WaitAsync(parts.TimeToFinish, parts.Clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    // The token source needs no disposal, because it has no timer.
    public void Dispose()
    {
        _ = EndAllAsync(TimeSpan.Zero);
        _ = _disposed.CancelAsync();
    }

    private Task EndAllAsync(TimeSpan timeToFinish)
    {
        KeyClaimRunner[] all;
        lock (_lock)
            (_isStopping, all) = (true, [.. _runs.Values.SelectMany(runs => runs)]);
        return Task.WhenAll(all.Select(run => run.EndAsync(timeToFinish)));
    }

    private void Start(KeyClaimRunner run)
    {
        bool startsRenewing;
        lock (_lock)
        {
            if (!_runs.TryGetValue(run.Resource, out List<KeyClaimRunner>? runs))
            {
                _runs[run.Resource] = runs = _runs.Count < parts.Options.MaxKeys ? [] : throw new CatgaException(
                    CatgaError.Unavailable(
                        $"This node has {_runs.Count} claims, which is the limit set by Cluster:Tasks:MaxKeys."));
            }

            runs.Add(run);
            if (_isStopping)
                _ = run.EndAsync(TimeSpan.Zero);
            (startsRenewing, _isRenewing) = (!_isRenewing, true);
        }

        // The caller must not pass on its context, such as its transaction or its user.
        using (ExecutionContext.SuppressFlow())
        {
            _ = Task.Run(() => run.RunAsync(Remove), CancellationToken.None);
            if (startsRenewing)
                _ = Task.Run(RenewAsync, CancellationToken.None);
        }
    }

    private void Remove(KeyClaimRunner run)
    {
        lock (_lock)
        {
            List<KeyClaimRunner> runs = _runs[run.Resource];
            if (runs.Remove(run) && runs.Count == 0)
                _runs.Remove(run.Resource);
        }
    }

    private Task RenewAsync() =>
        new RestartingTaskRunner(parts.Round, (failure, _) => ClaimLog.RenewalFailed(logger, failure), parts.Clock)
            .RunAsync(token => parts.RenewAsync(ClaimsOfNode.Prefix, token), _disposed.Token);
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
[MessageName("catga.claims.yield.v1")]
internal sealed record YieldKey(string Resource, Guid Claim, TimeSpan Age) : ICommand<bool>, IIdempotentRequest;

[JsonSerializable(typeof(YieldKey))]
[JsonSerializable(typeof(bool))]
internal sealed partial class ClaimJson : JsonSerializerContext;
