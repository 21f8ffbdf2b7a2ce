using Catga.Cluster;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Clusters;

/// <summary>What all nodes of a simulated cluster share: the fencing tokens, and the fences in the store.</summary>
internal abstract class ClusterFencingModel(SimulationContext world)
{
    private readonly Dictionary<(string Task, string Key), long> _fences = [];

    internal SimulationContext World => world;

    internal long LastToken { get; set; }

    internal CatgaError? Raise(KeyFence fence)
    {
        if (_fences.GetValueOrDefault((fence.Task, fence.Key)) is var newest && newest > fence.Token)
            return newest == KeyFence.PausedToken ? KeyFence.PausedError : new(CatgaErrorCodes.Fenced, "There is a newer token.");
        _fences[(fence.Task, fence.Key)] = fence.Token;
        return null;
    }

    internal void Remove(KeyFence fence)
    {
        if (Accepts(fence))
            _fences.Remove((fence.Task, fence.Key));
    }

    internal bool Accepts(KeyFence fence) => _fences.GetValueOrDefault((fence.Task, fence.Key)) == fence.Token;
}
