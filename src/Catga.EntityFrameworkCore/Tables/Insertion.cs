using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Adds rows through the application's context without leaving them in its change tracker.</summary>
internal static class Insertion
{
    /// <summary>
    /// Inserts a row, unless another process has inserted one with the same key. If a transaction that is still running
    /// has inserted it, the database waits for the end of that transaction.
    /// </summary>
    /// <returns>False when there is a row with this key.</returns>
    internal static async Task<bool> TryInsertAsync<TRow>(
        this DbContext context, TRow row, CancellationToken cancellationToken)
        where TRow : class
    {
        using SavepointScope savepoints = new(context, isEnabled: true);
        EntityEntry<TRow> entry = context.Add(row);
        try
        {
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DbUpdateException)
        {
            // In a transaction, Entity Framework has returned to the savepoint that it sets before it saves.
            entry.State = EntityState.Detached;
            if (await entry.GetDatabaseValuesAsync(cancellationToken).ConfigureAwait(false) is null)
                throw;
            return false;
        }
        finally
        {
            entry.State = EntityState.Detached;
        }
    }

    /// <summary>Saves the changes of a context together with messages for the outbox, which keep their order.</summary>
    internal static async Task SaveWithMessagesAsync(
        this DbContext context, IReadOnlyCollection<OutboxRow> messages, CancellationToken cancellationToken)
    {
        // Entity Framework adds several rows with one MERGE statement to SQL Server, which numbers them in any order.
        bool isAddedOneByOne = messages.Count > 1 && context.Database.ProviderName == DatabaseProviders.SqlServer;
        List<EntityEntry> added = [];
        try
        {
            foreach (OutboxRow[] part in messages.Chunk(isAddedOneByOne ? 1 : int.Max(messages.Count, 1)))
            {
                added.AddRange(part.Select(context.Add));
                await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            foreach (EntityEntry message in added)
                message.State = EntityState.Detached;
        }
    }
}
