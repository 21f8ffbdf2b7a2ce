using Catga.Cluster;
using Catga.Cluster.Control;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Cluster.Locks;
using Catga.Cluster.Operations;
using Catga.Jobs.Tests.Simulation.Worlds;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Jobs.Tests.Simulation.Keys;

/// <summary>A process of a <see cref="KeyScenario"/>, and the engine that tells it who leads.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "A killed process disposes nothing.")]
internal sealed class KeyNode : IClusterEngine
{
    private readonly KeyScenario _scenario;
    private readonly World _world;
    private readonly KeyedTaskHost? _host;
    private CancellationTokenSource? _leading;
    private TimeSpan _separatedUntil;

    internal KeyNode(KeyScenario scenario, string name, bool hasTask, bool isEarlierRelease)
    {
        (_scenario, _world, Name, IsEarlierRelease) = (scenario, scenario.World, name, isEarlierRelease);
        Clock = new(_world.Time);
        _world.Note($"{name} starts{(isEarlierRelease ? " with an earlier release" : hasTask ? "" : " without the task")}");
        IServiceCollection services = new ServiceCollection()
            .AddOptions()
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton<TimeProvider>(Clock)
            .AddSingleton(scenario)
            .AddSingleton(this)
            .AddSingleton<IClusterEngine>(this)
            .AddSingleton<IClusterMessenger, KeyNetwork>()
            .AddSingleton<IKeyFences, KeyNetwork>()
            .AddSingleton<CommandScope>()
            .AddSingleton<NodeLocks>()
            .AddSingleton<NodeReports>()
            .AddSingleton<DrainedNodes>()
            .AddSingleton<KeyChanges>()
            .AddSingleton<ThreadPoolWatch>()
            .AddSingleton<LeadershipTracker>()
            .AddSingleton<LockService>()
            .AddRequestHandler<LockBatch, LockBatchReply, KeyNetwork>()
            .AddRequestHandler<LockRequest, LockReply, KeyNetwork>();
        services.AddKeyLocks();
        if (hasTask)
            services.AddSingletonTasks<Worker, Source>();
        Services = services.BuildServiceProvider();
        _host = Services.GetService<KeyedTaskHost>();
        _ = _host?.StartedAsync(CancellationToken.None);
    }

    public EngineLeadership? Leadership { get; private set; }

    public EngineStatus Status => new()
    {
        NodeId = Name, Endpoint = Name, Role = ClusterRole.Follower, Term = 0, Members = [],
        LeaderNodeId = _scenario.Leader?.Name,
    };

    public string? FencingRefusal => null;

    internal string Name { get; }

    internal VirtualClock Clock { get; }

    internal ServiceProvider Services { get; }

    internal bool IsEarlierRelease { get; }

    internal bool HasTask => _host is not null;

    internal bool IsDead { get; private set; }

    /// <summary>Whether each start of the task throws.</summary>
    internal bool IsBroken { get; init; }

    internal bool IsDrained { get; private set; }

    internal bool IsStopping { get; private set; }

    /// <summary>Whether the process runs, and has had a moment for the timers that are due after a pause.</summary>
    internal bool IsAwake => Clock.FrozenUntil == TimeSpan.Zero || Clock.FrozenUntil < _world.Time.Now;

    internal bool IsSeparated => _separatedUntil > _world.Time.Now;

    internal IEnumerable<string> Problems => _host?.Tasks.SelectMany(task => task.Problems) ?? [];

    public override string ToString() => Name;

    public async ValueTask<FencingToken?> NextFencingTokenAsync(CancellationToken cancellationToken)
    {
        EngineLeadership? asked = Leadership;
        await Clock.PassAsync(_world.UpTo(_world.Chance(_world.Slowness) ? 8 : 0.01), cancellationToken);
        return asked is not null && asked == Leadership ? new FencingToken(++_scenario.LastToken) : null;
    }

    public IDisposable OnChanged(Action changed) => throw new NotSupportedException();

    public ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken) => new(Leadership);

    public ValueTask<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    internal void BeginLeadership(long term)
    {
        _world.Note($"{Name} leads");
        Leadership = new(term, (_leading = new()).Token);
        Services.GetRequiredService<LeadershipTracker>().Update();
    }

    internal void EndLeadership()
    {
        _world.Note($"{Name} no longer leads");
        Leadership = null;
        _leading?.Cancel();
    }

    internal void Pause(TimeSpan duration)
    {
        _world.Note($"{Name} is paused for {duration}");
        Clock.FrozenUntil = _world.Time.Now + duration;
    }

    /// <summary>Lets the node reach the store, but no other node.</summary>
    internal void Separate(TimeSpan duration)
    {
        _world.Note($"{Name} is separated for {duration}");
        _separatedUntil = _world.Time.Now + duration;
    }

    internal void Drain(bool isDrained)
    {
        _world.Note($"{Name} is {(isDrained ? "drained" : "resumed")}");
        IsDrained = isDrained;
        if (isDrained)
            _ = _host?.DrainAsync(CancellationToken.None);
        else
            _host?.Resume();
    }

    internal void Claim(string key)
    {
        _world.Note($"{Name} asks for {key}");
        _ = Services.GetRequiredService<KeyChanges>().HandleAsync(new ClaimKey(nameof(Worker), key, IsClaimed: true), CancellationToken.None).AsTask();
    }

    /// <summary>Pauses or resumes some keys of this node.</summary>
    internal void PauseKeys(bool isPaused, int most)
    {
        foreach (KeyRun run in _host?.Tasks[0].Runs.Where(run => run.IsPaused != isPaused).Take(most) ?? [])
        {
            _world.Note($"{Name} {(isPaused ? "pauses" : "resumes")} {run.Key}");
            _ = Services.GetRequiredService<KeyChanges>().HandleAsync(new PauseKey(nameof(Worker), run.Key, isPaused), CancellationToken.None).AsTask();
        }
    }

    internal void Kill()
    {
        _world.Note($"{Name} ends");
        (IsDead, Clock.FrozenUntil) = (true, TimeSpan.FromDays(1));
    }

    internal Task StopAsync()
    {
        _world.Note($"{Name} stops");
        IsStopping = true;
        return _host?.HandOverAsync(CancellationToken.None) ?? Task.CompletedTask;
    }

    private sealed class Source(KeyScenario scenario, KeyNode node) : IKeySource
    {
        public async Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken)
        {
            World world = scenario.World;
            string[] keys = [.. scenario.Keys];
            await node.Clock.PassAsync(world.UpTo(world.Chance(world.Slowness) ? 10 : 0.01), cancellationToken);
            return world.Chance(world.Failures) ? throw new IOException("The source is down.") : keys;
        }
    }

    /// <summary>Commits again and again. It sometimes fails, and does not look at its token during a commit.</summary>
    private sealed class Worker(KeyScenario scenario, KeyNode node, CommandScope commands) : IKeyedTask
    {
        public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
        {
            World world = scenario.World;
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
