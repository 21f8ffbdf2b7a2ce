using Catga.Service.Migration;
using Catga.Store;
using Microsoft.EntityFrameworkCore;

namespace Catga.Service;

/// <summary>Moves a service from the replicated store to a database.</summary>
public static class StoreCopyExtensions
{
    /// <summary>
    /// Copies a backup of the replicated store to the application's database, in one transaction. Catga copies its
    /// runs, timers, jobs, recorded replies, outbox messages and pauses. The application copies its own entries.
    /// </summary>
    /// <typeparam name="TDbContext">The context whose model contains Catga's tables, which must exist.</typeparam>
    /// <param name="host">
    /// The application, with <c>WithDatabase</c> and the JSON options that it used for the store. Do not start it.
    /// </param>
    /// <param name="backup">
    /// A folder that contains the state folders of the stopped nodes, or a file of the <c>backup</c> command.
    /// </param>
    /// <param name="copyEntries">
    /// Adds the application's entries to the context. Catga saves the context afterward. If the context retries on
    /// failure, this function can run again.
    /// </param>
    /// <param name="cancellationToken">Cancels the copy.</param>
    /// <returns>
    /// The numbers of copied records. If Catga's tables are not empty, or if a record cannot be copied, nothing is
    /// copied, and the error <see cref="CatgaErrorCodes.Conflict"/> lists the reasons.
    /// </returns>
    /// <exception cref="Raft.Hosting.Storage.NodeStorageException">
    /// The backup is damaged, has the folders of too few nodes, or is in use by a running node.
    /// </exception>
    public static async Task<CatgaResult<StoreCopySummary>> CopyReplicatedStoreAsync<TDbContext>(
        this IHost host,
        string backup,
        Func<IStoreReader, TDbContext, CancellationToken, Task> copyEntries,
        CancellationToken cancellationToken = default)
        where TDbContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(host);
        ArgumentException.ThrowIfNullOrEmpty(backup);
        ArgumentNullException.ThrowIfNull(copyEntries);
        AsyncServiceScope scope = host.Services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            TDbContext context = scope.ServiceProvider.GetRequiredService<TDbContext>();
            return await new StoreCopier(backup, context, scope.ServiceProvider)
                .CopyAsync((entries, token) => copyEntries(entries, context, token), cancellationToken)
                .ConfigureAwait(false);
        }
    }
}

/// <summary>The numbers of records that were copied from the replicated store.</summary>
/// <param name="Runs">The runs that have not ended, including timers. The history of runs is copied too.</param>
/// <param name="Jobs">The jobs.</param>
/// <param name="Replies">The recorded replies that have not expired.</param>
/// <param name="Messages">The pending outbox messages and the dead letters.</param>
public sealed record StoreCopySummary(int Runs, int Jobs, int Replies, int Messages);
