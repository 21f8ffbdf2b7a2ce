using Catga.Background;
using Catga.Cluster;
using Catga.Jobs.Entries;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Memory;

/// <summary>One process's connection to the shared run store.</summary>
internal sealed class SimulatedJobStore(SimulatedProcess replica, SimulatedDatabase database, CommandScope commands)
    : OrderedJobStore, ISharedJobStore, IRunStore
{
    public override bool IsInTransaction => Transaction is not null;

    private MemoryTransaction? Transaction => (MemoryTransaction?)commands.Context.Transaction;

    public async ValueTask<IExclusiveWorkPermit?> TakeLeaseAsync(CancellationToken cancellationToken) =>
        await database.SchedulerLease.TakeAsync(replica, cancellationToken);

    public override async ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default)
    {
        SimulationContext world = replica.World;
        if (Transaction is { } transaction)
        {
            // The commit compares the versions of all runs again.
            JobRun expected = changes.RemovedRuns is [var removed] ? removed : changes.Runs[0];
            IReadOnlyList<JobRun> stored = await FindRunsAsync([expected.Id], cancellationToken);
            if (expected.Version != (stored is [var run] ? run.Version : 0) || (expected.Version == 0 && stored.Count > 0))
                return false;

            transaction.Add(changes);
            return true;
        }

        // The retry jitter is derived from the ID, so a random ID would make the history nondeterministic.
        if (changes is { Jobs: [_], Runs: [{ Version: 0, Id.Version: 7 } added] })
            changes = changes with { Runs = [added with { Id = world.NewId() }] };
        if (replica.IsSilent || !world.Chance(world.Failures))
            return await replica.CallAsync(() => database.SaveAsync(replica, changes), cancellationToken);

        world.Time.Add(world.Time.Now + world.UpTo(2), () => _ = database.SaveAsync(replica, changes).AsTask());
        throw new IOException("The caller has stopped waiting, but its request is still on its way.");
    }

    public async ValueTask<JobRun?> TryAddAndClaimAsync(JobRun run, IFreeSlot slot, CancellationToken cancellationToken)
    {
        SimulationContext world = replica.World;
        if (IsInTransaction || !database.Notifies)
            return null;

        return await slot.TryUseAsync(run, async request =>
        {
            if (replica.IsSilent || !world.Chance(world.Failures * 5))
                return await replica.CallAsync(() => database.AddAndClaimAsync(replica, run, request), cancellationToken);

            world.Time.Add(world.Time.Now + world.UpTo(2), () => _ = database.AddAndClaimAsync(replica, run, request).AsTask());
            throw new IOException("The caller has stopped waiting, but its request is still on its way.");
        });
    }

    public override void Announce(string queue)
    {
        if (Transaction is { } transaction)
            transaction.Committed += Wake;
        else
            Wake();

        void Wake()
        {
            foreach (SimulatedProcess each in database.Replicas.Where(each => each == replica || (database.Notifies && !each.IsSilent)))
                each.Services.GetRequiredService<JobSignals>().Wake(queue);
        }
    }

    internal override ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        Func<IOrderedKeyValueView, IEnumerable<T>> query, CancellationToken cancellationToken) =>
        replica.CallAsync(() => database.Jobs.ReadAsync(query, cancellationToken), cancellationToken);
}
