using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Clusters;

/// <summary>The nodes of one simulated cluster, and a model of their election.</summary>
internal abstract class ClusterScenario<TNode>(SimulationContext world) : ClusterFencingModel(world)
    where TNode : SimulatedClusterNode
{
    private long _term;

    internal TNode? Leader { get; private set; }

    internal IEnumerable<TNode> Alive => Nodes.Where(node => !node.IsDead);

    protected List<TNode> Nodes { get; } = [];

    internal virtual async Task RunAsync()
    {
        Task script = PlayAsync();
        while (!script.IsCompleted && World.Violation is null)
        {
            while (ThreadPool.PendingWorkItemCount > 0)
                await Task.Yield();
            World.Time.Advance(World.Time.Now + TimeSpan.FromMinutes(1))?.Invoke();
        }

        if (script.IsCompleted)
            await script;
    }

    protected abstract Task PlayAsync();

    protected void Kill(TNode node)
    {
        node.Kill();
        if (node == Leader)
            _ = ReplaceLeaderAsync();
    }

    protected async Task StopAsync(TNode node)
    {
        await node.StopAsync();
        Kill(node);
    }

    protected void Pause(TNode node)
    {
        node.Pause(World.UpTo(World.Choose(2, 20)));
        if (node == Leader)
            _ = ReplaceLeaderAsync();
    }

    protected async Task ReplaceLeaderAsync()
    {
        if (Leader is not { } former)
            return;

        Leader = null;
        former.EndLeadership();
        while (Leader is null)
        {
            await World.PassAsync(World.UpTo(World.Choose(0.5, 0.5, 6)));
            Elect();
        }
    }

    protected void Elect()
    {
        if (Alive.Where(node => node.IsAwake).ToArray() is not { Length: > 0 } candidates)
            return;

        Leader = World.Choose(candidates);
        Leader.BeginLeadership(++_term);
    }
}
