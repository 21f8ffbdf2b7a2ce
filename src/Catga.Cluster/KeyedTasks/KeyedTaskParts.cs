using Catga.Cluster.Engines;
using Catga.Cluster.Locks;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.KeyedTasks;

/// <summary>The services and the times that all keyed tasks of a node share.</summary>
internal sealed class KeyedTaskParts(
    IKeyLocks locks,
    IClusterEngine engine,
    IServiceScopeFactory scopes,
    CommandScope commands,
    IOptions<KeyedTaskOptions> options,
    IOptions<LockOptions> lockOptions,
    TimeProvider clock,
    ILogger<IKeyedTask> logger,
    IKeyFences? fences = null)
{
    // Hundreds of keys can arrive at once, and the application needs connections to its database too.
    private const int MostFenceChanges = 8;

    public IKeyLocks Locks => locks;

    /// <summary>The name of this node.</summary>
    public string Node => engine.Status.NodeId;

    public IServiceScopeFactory Scopes => scopes;

    public CommandScope Commands => commands;

    public KeyedTaskOptions Options => options.Value;

    public TimeProvider Clock => clock;

    public ILogger Logger => logger;

    /// <summary>The fences; null if the application has no store.</summary>
    public IKeyFences? Fences => fences;

    public SemaphoreSlim FenceChanges { get; } = new(MostFenceChanges);

    public LogThrottle LogThrottle { get; } = new(clock);

    public TimeSpan TimeToLive => lockOptions.Value.TimeToLive;

    /// <summary>How often a node renews its locks, and reads those of the others.</summary>
    public TimeSpan Round => lockOptions.Value.TimeToRely / 6;

    /// <summary>How long a key can run nowhere before something is wrong. A failover takes less.</summary>
    public TimeSpan Patience => TimeToLive * 3;
}
