using Catga.Jobs.Stores;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Migration;

/// <summary>Brings all stored runs into the queues of a database before this process accepts work.</summary>
/// <remarks>Only the leader can write to the replicated store, so there the scheduler does this.</remarks>
internal sealed class RunMigrationService(
    IRunStore store, UnqueuedRunMover mover, CustomJobStoreImporter importer, IJobStore? custom = null) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (custom is not null && store is InMemoryJobStore)
        {
            throw new InvalidOperationException(
                $"Catga does not run jobs from a custom IJobStore such as {custom.GetType().Name}, and has no store to "
                + "import them into. Add a database or the replicated store, and keep the registration until Catga "
                + "has logged the import.");
        }

        if (store is ISharedJobStore)
        {
            await importer.ImportAsync(cancellationToken).ConfigureAwait(false);
            await mover.MoveAsync(includesRunning: false, cancellationToken).ConfigureAwait(false);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
