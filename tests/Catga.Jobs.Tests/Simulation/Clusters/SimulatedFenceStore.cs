using Catga.Cluster;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Clusters;

/// <summary>Simulates the calls with which one node writes its fences to the store.</summary>
internal sealed class SimulatedFenceStore(ClusterFencingModel cluster, SimulatedClusterNode sender) : IKeyFences
{
    private SimulationContext World => cluster.World;

    public Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken) => ChangeAsync(
        () => cluster.Raise(fence)).WaitAsync(cancellationToken);

    public Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken) =>
        ChangeAsync(() => Remove(fence)).WaitAsync(cancellationToken);

    // A batch skips the rows that are locked.
    public Task<bool[]> TryRaiseAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) => ChangeAsync(
        () => fences.Select(fence => !World.Chance(World.Failures) && cluster.Raise(fence) is null).ToArray()).WaitAsync(cancellationToken);

    public Task<bool[]> TryRemoveAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) => ChangeAsync(
        () => fences.Select(fence => !World.Chance(World.Failures) && Remove(fence)).ToArray()).WaitAsync(cancellationToken);

    private bool Remove(KeyFence fence)
    {
        cluster.Remove(fence);
        return true;
    }

    private async Task<T> ChangeAsync<T>(Func<T> change)
    {
        // A slow store gives former holders the time to commit, if a task does not wait for its fence.
        await World.PassAsync(World.UpTo(World.Chance(World.Slowness * 10) ? 8 : 0.01));
        T result = change();
        await sender.ReachAsync();
        return World.Chance(World.Failures) ? throw new IOException("The answer of the store is lost.") : result;
    }
}
