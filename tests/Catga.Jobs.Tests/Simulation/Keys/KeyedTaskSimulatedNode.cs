using Catga.Cluster;
using Catga.Cluster.Control;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Cluster.Locks;
using Catga.Cluster.Operations;
using Catga.Jobs.Tests.Simulation.Clusters;
using Catga.Jobs.Tests.Simulation.Worlds;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Jobs.Tests.Simulation.Keys;

/// <summary>A process of a <see cref="KeyedTaskScenario"/>.</summary>
internal sealed class KeyedTaskSimulatedNode : SimulatedClusterNode
{
    private readonly KeyedTaskScenario _scenario;
    private readonly KeyedTaskHost? _host;

    internal KeyedTaskSimulatedNode(KeyedTaskScenario scenario, string name, bool hasTask)
        : base(scenario, name)
    {
        _scenario = scenario;
        World.Note($"{name} starts{(hasTask ? "" : " without the task")}");
        IServiceCollection services = new ServiceCollection()
            .AddOptions()
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton<TimeProvider>(Clock)
            .AddSingleton(scenario)
            .AddSingleton(this)
            .AddSingleton<IClusterEngine>(this)
            .AddSingleton<IClusterMessenger, KeyedTaskSimulatedNetwork>()
            .AddSingleton<IKeyFences>(new SimulatedFenceStore(scenario, this))
            .AddSingleton<CommandScope>()
            .AddSingleton<LeadershipScope>()
            .AddSingleton<NodeLocks>()
            .AddSingleton<NodeReports>()
            .AddSingleton<DrainedNodes>()
            .AddSingleton<KeyMoveAndPauseHandler>()
            .AddSingleton<ThreadPoolStarvationMonitor>()
            .AddSingleton<OwnLeadershipTracker>()
            .AddSingleton<LockService>()
            .AddRequestHandler<LockBatch, LockBatchReply, KeyedTaskSimulatedNetwork>();
        services.AddKeyLocks();
        if (hasTask)
            services.AddSingletonTasks<Worker, Source>();
        Services = services.BuildServiceProvider();
        _host = Services.GetService<KeyedTaskHost>();
        _ = _host?.StartedAsync(CancellationToken.None);
    }

    public override EngineStatus Status => new()
    {
        NodeId = Name, Endpoint = Name, Role = ClusterRole.Follower, Term = 0, Members = [],
        LeaderNodeId = _scenario.Leader?.Name,
    };

    internal ServiceProvider Services { get; }

    internal bool HasTask => _host is not null;

    /// <summary>Whether each start of the task throws.</summary>
    internal bool IsBroken { get; init; }

    internal bool IsDrained { get; private set; }

    internal IEnumerable<string> Problems => _host?.Tasks.SelectMany(task => task.Problems).Select(problem => problem.Text) ?? [];

    internal override void BeginLeadership(long term)
    {
        base.BeginLeadership(term);
        Services.GetRequiredService<OwnLeadershipTracker>().Update();
    }

    internal void Drain(bool isDrained)
    {
        World.Note($"{Name} is {(isDrained ? "drained" : "resumed")}");
        IsDrained = isDrained;
        if (isDrained)
            _ = _host?.DrainAsync(CancellationToken.None);
        else
            _host?.Resume();
    }

    internal void Claim(string key)
    {
        World.Note($"{Name} asks for {key}");
        _ = Services.GetRequiredService<KeyMoveAndPauseHandler>().HandleAsync(new ClaimKey(nameof(Worker), key, IsClaimed: true), CancellationToken.None).AsTask();
    }

    /// <summary>Pauses or resumes some keys of this node.</summary>
    internal void PauseKeys(bool isPaused, int most)
    {
        foreach (KeyedTaskRunner run in _host?.Tasks[0].Runs.Where(run => run.IsPaused != isPaused).Take(most) ?? [])
        {
            World.Note($"{Name} {(isPaused ? "pauses" : "resumes")} {run.Key}");
            _ = Services.GetRequiredService<KeyMoveAndPauseHandler>().HandleAsync(new PauseKey(nameof(Worker), run.Key, isPaused), CancellationToken.None).AsTask();
        }
    }

    protected override Task HandOverAsync() => _host?.HandOverAsync(CancellationToken.None) ?? Task.CompletedTask;

    private sealed class Source(KeyedTaskScenario scenario, KeyedTaskSimulatedNode node) : IKeySource
    {
        public async Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken)
        {
            SimulationContext world = scenario.World;
            string[] keys = [.. scenario.Keys];
            await node.Clock.PassAsync(world.UpTo(world.Chance(world.Slowness) ? 10 : 0.01), cancellationToken);
            return world.Chance(world.Failures) ? throw new IOException("The source is down.") : keys;
        }
    }

    /// <summary>Commits in a loop. It sometimes fails, and does not check its token during a commit.</summary>
    private sealed class Worker(KeyedTaskScenario scenario, KeyedTaskSimulatedNode node, CommandScope commands) : IKeyedTask
    {
        public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
        {
            SimulationContext world = scenario.World;
            Action end = scenario.Begin(key, fencingToken.Value, node, cancellationToken);
            try
            {
                while (!node.IsBroken && !world.Chance(world.Failures / 5))
                {
                    await node.Clock.PassAsync(world.UpTo(4), cancellationToken);
                    await node.Clock.PassAsync(world.UpTo(world.Chance(world.Slowness) ? 15 : 0.5), CancellationToken.None);
                    scenario.Commit(key, fencingToken.Value, commands.Context.Fence);
                }

                throw new IOException("The feed is down.");
            }
            finally
            {
                end();
            }
        }
    }
}
