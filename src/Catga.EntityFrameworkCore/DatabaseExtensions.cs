using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore;

/// <summary>Methods for the application's <see cref="DbContext"/>.</summary>
public static class DatabaseExtensions
{
    /// <summary>
    /// Creates the tables of Catga, for applications without migrations. If the tables exist, it does nothing.
    /// </summary>
    /// <param name="context">A context whose model contains the tables. The database must exist.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>A task that completes when the tables exist.</returns>
    public static Task CreateCatgaTablesAsync(this DbContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new TableCreation(context).CreateAsync(cancellationToken);
    }

    /// <summary>Returns the SQL statements that create the tables of Catga, for the database of the context.</summary>
    /// <param name="context">A context whose model contains the tables. The method does not connect.</param>
    /// <returns>The statements, in their order.</returns>
    public static string GenerateCatgaScript(this DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new TableCreation(context).GenerateScript();
    }

    /// <summary>
    /// Refuses a fencing token that is older than one that was used before. Otherwise, it stores the token.
    /// </summary>
    /// <remarks>
    /// Call this method in the transaction that writes, so that the database refuses a former leader or a former holder
    /// of a lock. Transactions with the same resource wait for each other. This holds at every isolation level, but a
    /// database can itself end a transaction whose snapshot is older than the last check, with an exception.
    /// </remarks>
    /// <param name="context">The context of the transaction. Its changes are saved first.</param>
    /// <param name="resource">The name of what is written, with at most 200 characters.</param>
    /// <param name="token">The fencing token of the leader or of the lock.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// A success, or an error with the code <see cref="CatgaErrorCodes.Fenced"/>. Return the error from the handler, so
    /// that its changes are undone.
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
                "A fencing token protects only the transaction in which it is checked, and there is none. Put "
                + "[Transactional] on the handler.");
        }

        await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        return await FenceTable.EnterAsync(context, $"application/{resource}", token, cancellationToken)
            .ConfigureAwait(false) is { } newest
            ? new CatgaError(
                CatgaErrorCodes.Fenced,
                $"The fencing token {token} is too old for {resource}, because at least {newest} was used before.")
            : CatgaResult.Success();
    }
}
