using Catga.Cluster.Engines;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Clusters;

/// <summary>A process of a simulated cluster, and the engine that tells it who leads.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "A killed process disposes nothing.")]
internal abstract class SimulatedClusterNode(ClusterFencingModel cluster, string name) : IClusterEngine
{
    private CancellationTokenSource? _leading;
    private TimeSpan _separatedUntil;

    public EngineLeadership? Leadership { get; private set; }

    public abstract EngineStatus Status { get; }

    public string? FencingRefusal => null;

    internal string Name => name;

    internal VirtualClock Clock { get; } = new(cluster.World.Time);

    internal bool IsDead { get; private set; }

    internal bool IsStopping { get; private set; }

    /// <summary>Whether the process is running, and has had time to fire the timers that became due while it was paused.</summary>
    internal bool IsAwake => Clock.FrozenUntil == TimeSpan.Zero || Clock.FrozenUntil < World.Time.Now;

    internal bool IsSeparated => _separatedUntil > World.Time.Now;

    protected SimulationContext World => cluster.World;

    public override string ToString() => Name;

    public async ValueTask<FencingToken?> NextFencingTokenAsync(CancellationToken cancellationToken)
    {
        EngineLeadership? asked = Leadership;
        await ReachAsync(cancellationToken);
        return asked is not null && asked == Leadership ? new FencingToken(++cluster.LastToken) : null;
    }

    public virtual IDisposable OnChanged(Action changed) => throw new NotSupportedException();

    public ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken) => new(Leadership);

    public ValueTask<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    /// <summary>Waits while a message travels to this process. A paused process receives it afterward.</summary>
    internal Task ReachAsync(CancellationToken cancellationToken = default) =>
        Clock.PassAsync(World.UpTo(World.Chance(World.Slowness) ? 8 : 0.01), cancellationToken);

    internal bool IsConnectedTo(SimulatedClusterNode other) => other == this || !(IsSeparated || other.IsSeparated);

    internal virtual void BeginLeadership(long term)
    {
        World.Note($"{Name} leads");
        Leadership = new(term, (_leading = new()).Token);
    }

    internal virtual void EndLeadership()
    {
        World.Note($"{Name} no longer leads");
        Leadership = null;
        _leading?.Cancel();
    }

    internal void Pause(TimeSpan duration)
    {
        World.Note($"{Name} is paused for {duration}");
        Clock.FrozenUntil = World.Time.Now + duration;
    }

    /// <summary>Partitions the node from all other nodes. It can still reach the store.</summary>
    internal void Separate(TimeSpan duration)
    {
        World.Note($"{Name} is separated for {duration}");
        _separatedUntil = World.Time.Now + duration;
    }

    internal void Kill()
    {
        World.Note($"{Name} ends");
        (IsDead, Clock.FrozenUntil) = (true, TimeSpan.FromDays(1));
    }

    internal Task StopAsync()
    {
        World.Note($"{Name} stops");
        IsStopping = true;
        return HandOverAsync();
    }

    protected abstract Task HandOverAsync();
}
