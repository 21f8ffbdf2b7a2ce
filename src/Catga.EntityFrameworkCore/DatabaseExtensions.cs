using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore;

/// <summary>Extension methods for the application's <see cref="DbContext"/>.</summary>
public static class DatabaseExtensions
{
    /// <summary>
    /// Creates Catga's tables, for applications without migrations. Does nothing if the tables exist.
    /// </summary>
    /// <param name="context">A context whose model contains the tables. The database must exist.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>A task that completes when the tables exist.</returns>
    public static Task CreateCatgaTablesAsync(this DbContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new TableCreation(context).CreateAsync(cancellationToken);
    }

    /// <summary>Returns the SQL statements that create Catga's tables in the context's database.</summary>
    /// <param name="context">A context whose model contains the tables. This method opens no connection.</param>
    /// <returns>The statements, in execution order.</returns>
    public static string GenerateCatgaScript(this DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new TableCreation(context).GenerateScript();
    }

    /// <summary>
    /// Rejects a fencing token that is older than a previously used one. Otherwise, stores the token.
    /// </summary>
    /// <remarks>
    /// Call this method in the transaction that writes, so that the database rejects a former leader or lock holder.
    /// Transactions for the same resource wait for each other. This works at every isolation level, but the database
    /// may abort a transaction with an exception if its snapshot is older than the last check.
    /// </remarks>
    /// <param name="context">The context of the transaction. Its changes are saved first.</param>
    /// <param name="resource">The name of the resource being written, with at most 200 characters.</param>
    /// <param name="token">The fencing token of the leader or lock.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success, or a <see cref="CatgaErrorCodes.Fenced"/> error. Return the error from the handler to roll back its
    /// changes.
    /// </returns>
    /// <exception cref="InvalidOperationException">The context has no transaction.</exception>
    public static async ValueTask<CatgaResult<Unit>> CheckFenceAsync(
        this DbContext context, string resource, FencingToken token, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentException.ThrowIfNullOrEmpty(resource);
        if (context.Database.CurrentTransaction is null)
        {
            throw new InvalidOperationException(
                "A fencing token protects only the transaction in which it is checked, and no transaction is active. "
                + "Add [Transactional] to the handler.");
        }

        await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        return await FenceTable.EnterAsync(context, FenceName.Application + resource, token, cancellationToken)
            .ConfigureAwait(false) is { } newest
            ? new CatgaError(
                CatgaErrorCodes.Fenced,
                $"The fencing token {token} is too old for {resource}, because at least {newest} was used before.")
            : CatgaResult.Success();
    }
}
