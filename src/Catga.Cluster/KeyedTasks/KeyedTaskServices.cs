using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Locks;
using Catga.Raft.Hosting.Transport;
using Catga.Startup;

namespace Catga.Cluster.KeyedTasks;

/// <summary>The services and timings that the keyed tasks or the claims of a node share.</summary>
internal sealed class KeyedTaskServices(
    IBatchedLockClient locks,
    IClusterEngine engine,
    IServiceScopeFactory scopes,
    CommandScope commands,
    IOptions<KeyedTaskOptions> options,
    IOptions<LockOptions> lockOptions,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    ILogger<IKeyedTask> logger,
    IKeyFences? fences = null,
    OwnedKeys? owned = null,
    RuntimeWarnings? runtimeWarnings = null)
{
    // Limits concurrent fence writes: hundreds of keys can arrive at once, and the application also needs connections.
    public const int MaxConcurrentFenceChanges = 8;

    public IBatchedLockClient Locks => locks;

    /// <summary>The name of this node.</summary>
    public string Node => engine.Status.NodeId;

    public IServiceScopeFactory Scopes => scopes;

    public CommandScope Commands => commands;

    public KeyedTaskOptions Options => options.Value;

    public TimeProvider Clock => clock;

    public ILogger Logger => logger;

    public RuntimeWarnings? RuntimeWarnings => runtimeWarnings;

    /// <summary>The fences; null if the application has no store.</summary>
    public IKeyFences? Fences => fences;

    /// <summary>Changes fences in batches; null if the application has no store.</summary>
    public FenceWriter? FenceWriter => fences is null
        ? null
        : field ?? LazyInitializer.EnsureInitialized(ref field, () => new(fences, FenceChanges, TimeToLive, clock));

    /// <summary>The keys that accept commands; null if no handler asks for an owner.</summary>
    public OwnedKeys? OwnedKeys => owned is { HaveHandlers: true } ? owned : null;

    /// <summary>How long the running commands of a key can continue when it is handed over.</summary>
    public TimeSpan TimeToFinish => cluster.Value.HandOverTimeout;

    private SemaphoreSlim FenceChanges { get; } = new(MaxConcurrentFenceChanges);

    public LogThrottle LogThrottle { get; } = new(clock);

    public TimeSpan TimeToLive => lockOptions.Value.TimeToLive;

    /// <summary>How often a node renews its locks, and reads those of the others.</summary>
    public TimeSpan Round => lockOptions.Value.TimeToRely / 6;

    /// <summary>How long a key can go without running before that is a problem. A failover takes less.</summary>
    public TimeSpan DowntimeThreshold => TimeToLive * 3;

    /// <summary>Renews the locks whose names have a prefix, once in each round, until it is canceled.</summary>
    public async Task RenewAsync(string prefix, CancellationToken cancellationToken)
    {
        using PeriodicTimer rounds = new(Round, clock);
        while (await rounds.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
            await locks.RenewAsync(prefix, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Changes a fence, within the concurrency limit for fence writes.</summary>
    public async Task ChangeFenceAsync(Func<Task> change, CancellationToken cancellationToken)
    {
        await FenceChanges.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await change().ConfigureAwait(false);
        }
        finally
        {
            FenceChanges.Release();
        }
    }

    /// <summary>Removes the fence of a key that has no next owner. A leftover fence only wastes storage.</summary>
    public Task RemoveFenceAsync(KeyFence fence) => FenceWriter?.RemoveAsync(fence) ?? Task.CompletedTask;
}
