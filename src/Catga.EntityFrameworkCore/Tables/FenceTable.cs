using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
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
    internal static async Task<FencingToken?> EnterAsync(
        DbContext context, string resource, FencingToken token, CancellationToken cancellationToken)
    {
        string otherName = CreateOtherName(resource);
        string name = resource;
        while (true)
        {
            foreach (string candidate in (string[])[resource, otherName])
            {
                // Only changes decide. A query can read a snapshot that is older than the token of the next holder.
                int accepted = await Rows(context, candidate)
                    .Where(fence => fence.Token <= token.Value)
                    .ExecuteUpdateAsync(fence => fence.SetProperty(row => row.Token, token.Value), cancellationToken)
                    .ConfigureAwait(false);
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
            name = otherName;
        }
    }

    /// <summary>
    /// Checks whether a token is still the newest one. If it is, nobody can store a newer one before this transaction
    /// ends.
    /// </summary>
    internal static async Task<bool> HoldsAsync(
        DbContext context, string resource, FencingToken token, CancellationToken cancellationToken)
    {
        TableStatements fences = new(context, typeof(FenceRow));
        (string, object?)[] where = [(nameof(FenceRow.Resource), resource), (nameof(FenceRow.Token), token.Value)];
        if (!context.UsesPostgres())
        {
            DbCommand update = fences.Update([(nameof(FenceRow.Token), token.Value)], where);
            await using (update.ConfigureAwait(false))
                return await update.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false) == 1;
        }

        // On PostgreSQL, the transactions of a leader need not wait for each other. If this process is paused before
        // the commit, the server ends the transaction after a while, so that the next leader can begin.
        DbCommand select = fences.SelectForShare(nameof(FenceRow.Token), where);
        select.CommandText = $"SET LOCAL idle_in_transaction_session_timeout = 5000; {select.CommandText}";
        await using (select.ConfigureAwait(false))
            return await select.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is not null;
    }

    /// <summary>Returns the newest token of a resource; null when there is none.</summary>
    internal static Task<long?> FindAsync(DbContext context, string resource, CancellationToken cancellationToken) =>
        Rows(context, resource).Select(fence => (long?)fence.Token).FirstOrDefaultAsync(cancellationToken);

    private static IQueryable<FenceRow> Rows(DbContext context, string resource) =>
        context.Set<FenceRow>().WhereExactly(context, nameof(FenceRow.Resource), resource);

    /// <summary>The name of the row if the database cannot distinguish the resource from another one.</summary>
    private static string CreateOtherName(string resource) =>
        $"sha256/{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(resource)))}";
}
