using System.Data;
using System.Data.Common;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Finds out whether a transaction is over, so that each further statement would commit by itself.</summary>
/// <remarks>No list of errors can tell: that depends on triggers, and on settings of the server.</remarks>
internal static class TransactionEnd
{
    /// <summary>Looks at the driver, and asks the server if only that can know.</summary>
    /// <param name="context">The context that has the transaction.</param>
    /// <param name="asksServer">Whether there is a reason to spend round trips.</param>
    internal static async ValueTask<bool> HasComeAsync(DbContext context, bool asksServer)
    {
        // PostgreSQL refuses each statement after an error. A lost connection has its own guard.
        if (!context.IsRelational() || context.Dialect().CheckTransaction is not null
            || context.Database.GetDbConnection().State != ConnectionState.Open)
        {
            return false;
        }

        if (context.Database.CurrentTransaction?.GetDbTransaction() is { Connection: null })
            return true;
        if (!asksServer || !context.Dialect().LosesTransactions)
            return false;

        try
        {
            // Outside of a transaction, a savepoint is gone at once.
            Savepoint probe = new(context);
            await probe.CreateAsync(CancellationToken.None).ConfigureAwait(false);
            await probe.ReleaseAsync().ConfigureAwait(false);
            return false;
        }
        catch (DbException)
        {
            return true;
        }
    }

    internal static InvalidOperationException Describe(Type request, Exception? cause) => new(
        $"The transaction of {request.Name} has ended before its handler, by a commit, a rollback, a deadlock or a "
        + "change of the schema. Some statements of the handler may be committed. Catga stores nothing more, and does "
        + "not repeat it. Let errors of the database pass, or use [NotTransactional].",
        cause);
}
