using System.Data;
using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Compares fencing tokens with the newest one of a resource, in the transaction of the caller.</summary>
internal static class FenceTable
{
    /// <summary>
    /// Stores a token, unless the resource has a newer one. The row stays locked until the transaction ends, so a newer
    /// holder waits for it.
    /// </summary>
    /// <returns>
    /// Null when the token was accepted. Otherwise the newer token, or its lower bound if a snapshot hides it.
    /// </returns>
    internal static Task<FencingToken?> EnterAsync(
        DbContext context, string resource, FencingToken token, CancellationToken cancellationToken) =>
        EnterAsync(context, [resource, CreateOtherName(resource)], token, cancellationToken);

    /// <summary>Does the same for a resource whose name is a digest, which no database confuses with another.</summary>
    internal static Task<FencingToken?> EnterDigestAsync(
        DbContext context, string resource, FencingToken token, CancellationToken cancellationToken) =>
        EnterAsync(context, [resource], token, cancellationToken);

    private static async Task<FencingToken?> EnterAsync(
        DbContext context, string[] names, FencingToken token, CancellationToken cancellationToken)
    {
        string name = names[0];
        while (true)
        {
            foreach (string candidate in names)
            {
                // Only updates are reliable. A query can read a snapshot that is older than the next holder's token.
                int accepted = await Rows(context, candidate)
                    .Where(fence => fence.Token <= token.Value)
                    .ExecuteUpdateAsync(fence => fence.SetProperty(row => row.Token, token.Value), cancellationToken)
                    .ConfigureAwait(false);
                if (accepted < 0 && context.Dialect().ShowRowCounts is not null)
                {
                    // The handler has turned the row counts of its session off, so turn them on and retry.
                    await RowCountInterceptor.ShowAsync(context, cancellationToken).ConfigureAwait(false);
                    return await EnterAsync(context, names, token, cancellationToken).ConfigureAwait(false);
                }

                if (accepted == 1)
                    return null;
                int newer = await Rows(context, candidate)
                    .Where(fence => fence.Token > token.Value)
                    .ExecuteUpdateAsync(
                        fence => fence.SetProperty(row => row.Token, row => row.Token), cancellationToken)
                    .ConfigureAwait(false);
                if (newer == 1)
                {
                    long? visible = await FindAsync(context, candidate, cancellationToken).ConfigureAwait(false);
                    return new FencingToken(visible > token.Value ? visible.Value : token.Value + 1);
                }
            }

            FenceRow row = new() { Resource = name, Token = token.Value };
            if (await context.TryInsertAsync(row, cancellationToken).ConfigureAwait(false))
                return null;

            // Another process has added the row at the same time, and the next iteration compares the tokens. Or the
            // database ignores case, and the row of another resource, such as "Orders" instead of "orders", is there.
            name = names[^1];
        }
    }

    /// <summary>
    /// Checks whether a token is still the newest one. If it is, nobody can store a newer one before this transaction
    /// ends.
    /// </summary>
    /// <param name="context">The context of the transaction.</param>
    /// <param name="resource">The name of the row.</param>
    /// <param name="token">The token.</param>
    /// <param name="idleLimit">Statements of <see cref="IdleTransactionTimeout"/>, which share the round trip.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal static async Task<bool> HoldsAsync(
        DbContext context, string resource, FencingToken token, string idleLimit, CancellationToken cancellationToken)
    {
        TableStatements fences = new(context, typeof(FenceRow));
        (string, object?)[] where = [(nameof(FenceRow.Resource), resource), (nameof(FenceRow.Token), token.Value)];
        if (context.Dialect() is { ForShare: null, ForShareHint: null })
        {
            return await fences.Update([(nameof(FenceRow.Token), token.Value)], where).RunAsync(cancellationToken)
                .ConfigureAwait(false) == 1;
        }

        // With a shared lock, the transactions of a leader do not wait for each other. So those of a frozen leader all
        // time out at the same time, and not one after the other.
        DbCommand select = fences.SelectForShare(nameof(FenceRow.Token), where);
        select.CommandText = idleLimit + select.CommandText;
        return (await select.ReadAsync(static _ => true, cancellationToken).ConfigureAwait(false)).Count == 1;
    }

    /// <summary>Replaces the token of a resource, unless it has changed since it was read.</summary>
    internal static async Task<bool> TryReplaceAsync(DbContext context, string resource, long? seen, long token) =>
        seen is null
            ? await context.TryInsertAsync(new FenceRow { Resource = resource, Token = token }, CancellationToken.None)
                .ConfigureAwait(false)
            : await Rows(context, resource).Where(fence => fence.Token == seen)
                .ExecuteUpdateAsync(fence => fence.SetProperty(row => row.Token, token)).ConfigureAwait(false) == 1;

    internal static Task DeleteAsync(DbContext context, string resource, CancellationToken cancellationToken) =>
        Rows(context, resource).ExecuteDeleteAsync(cancellationToken);

    /// <summary>Returns the newest token of a resource; null when there is none.</summary>
    internal static Task<long?> FindAsync(DbContext context, string resource, CancellationToken cancellationToken) =>
        Rows(context, resource).Select(fence => (long?)fence.Token).FirstOrDefaultAsync(cancellationToken);

    /// <summary>Returns the newest token of a resource, whatever tenant or transaction the caller has.</summary>
    internal static Task<long?> FindInMainDatabaseAsync(ApplicationDatabase database, string resource)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(
                () => database.RunAsync((own, token) => FindAsync(own, resource, token), CancellationToken.None));
        }
    }

    /// <summary>Runs a check, which returns false if the database lacks the table, as that of a tenant can.</summary>
    internal static async Task<bool> TryCheckAsync(
        DbContext context, Func<Task<bool>> check, CancellationToken cancellationToken)
    {
        // After a failed statement, PostgreSQL turns the commit into a rollback, and reports no error.
        Savepoint? savepoint = context.Dialect() is PostgresDialect && context.Database.CurrentTransaction is not null
            ? await Savepoint.CreateAsync(context, "catga_fence", mayWait: true, cancellationToken)
                .ConfigureAwait(false)
            : null;
        try
        {
            return await check().ConfigureAwait(false);
        }
        catch (DbException failure)
        {
            if (savepoint is not null && context.Database.GetDbConnection().State == ConnectionState.Open)
                await savepoint.RollBackAsync().ConfigureAwait(false);
            if (context.Dialect().Classify(failure) != DatabaseError.MissingTable)
                throw;
            return false;
        }
    }

    private static IQueryable<FenceRow> Rows(DbContext context, string resource) =>
        context.Set<FenceRow>().WhereExactly(context, nameof(FenceRow.Resource), resource);

    /// <summary>The name of the row if the database cannot distinguish the resource from another one.</summary>
    private static string CreateOtherName(string resource) =>
        $"sha256/{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(resource)))}";
}
