using Catga.Background;
using Catga.Jobs.Entries;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>Connects one node to the runs in the shared database. Requests and responses can be delayed or lost.</summary>
internal sealed class KeyOwnerSimulatedJobStore(KeyOwnerScenario scenario, KeyOwnerSimulatedNode node) : OrderedJobStore, ISharedJobStore
{
    public override bool IsInTransaction => false;

    public override IHandlerDescriptorStore? Handlers => null;

    private SimulationContext World => scenario.World;

    public ValueTask<IExclusiveWorkPermit?> TakeLeaseAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException("All runs of this simulation are in a queue.");

    public override ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default) =>
        CallAsync(() => scenario.Runs.SaveAsync(node, changes), cancellationToken);

    public override void Announce(string queue) => node.Services.GetRequiredService<JobSignals>().Wake(queue);

    internal override ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        Func<IOrderedKeyValueView, IEnumerable<T>> query, CancellationToken cancellationToken) =>
        CallAsync(() => scenario.Runs.Store.ReadAsync(query, cancellationToken), cancellationToken);

    private async ValueTask<T> CallAsync<T>(Func<ValueTask<T>> effect, CancellationToken cancellationToken)
    {
        await TravelAsync(cancellationToken);
        T result = await effect();
        await TravelAsync(cancellationToken);
        return result;
    }

    private async ValueTask TravelAsync(CancellationToken cancellationToken)
    {
        if (node.Clock.IsFrozen || World.Chance(World.Slowness))
            await node.Clock.PassAsync(World.UpTo(2), cancellationToken);
        if (World.Chance(World.Failures / 2))
            throw new IOException("The store does not answer.");
    }
}
