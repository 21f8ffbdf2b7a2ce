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

    /// <summary>Stores and removes fences; null if the application has no store.</summary>
    public FenceWriter? FenceWriter => fences is null
        ? null
        : field ?? LazyInitializer.EnsureInitialized(ref field, () => new(fences, FenceChanges, TimeToLive, clock));

    /// <summary>The keys that accept commands; null if no handler asks for an owner.</summary>
    public OwnedKeys? OwnedKeys => owned is { HaveHandlers: true } ? owned : null;

    /// <summary>How long the running commands of a key can continue when it is handed over.</summary>
    public TimeSpan TimeToFinish => cluster.Value.HandOverTimeout;

    public SemaphoreSlim FenceChanges { get; } = new(MaxConcurrentFenceChanges);

    public LogThrottle LogThrottle { get; } = new(clock);

    public TimeSpan TimeToLive => lockOptions.Value.TimeToLive;

    /// <summary>How often a node reads the locks of the others.</summary>
    public TimeSpan Round => lockOptions.Value.RenewalInterval;

    /// <summary>How long a key can go without running before that is a problem. A failover takes less.</summary>
    public TimeSpan DowntimeThreshold => TimeToLive * 3;

    /// <summary>Removes the fence of a key that has no next owner. A leftover fence only wastes storage.</summary>
    public Task RemoveFenceAsync(KeyFence fence) => FenceWriter?.RemoveAsync(fence) ?? Task.CompletedTask;
}
