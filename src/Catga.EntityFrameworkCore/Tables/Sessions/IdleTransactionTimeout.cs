using System.Data;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>
/// Makes the database end a transaction that this process leaves idle. A frozen process would otherwise keep its locks
/// forever.
/// </summary>
/// <remarks>
/// Use it only where no code of the application runs between two statements, and dispose it after the transaction.
/// SQLite and SQL Server have no such limit.
/// </remarks>
internal sealed class IdleTransactionTimeout(DbContext context) : IAsyncDisposable
{
    private IRelationalConnection? _changedConnection;

    /// <summary>Returns the statements that set the limit. The caller runs them in the transaction.</summary>
    /// <returns>Statements that end with a semicolon; empty if the database has no such limit.</returns>
    internal async ValueTask<string> PrepareAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        // If the settings outlive the transaction, the connection must stay open until they are reset.
        if (_changedConnection is null && context.Dialect().ResetIdleTime is not null)
        {
            IRelationalConnection connection = context.GetService<IRelationalConnection>();
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
            _changedConnection = connection;
        }

        string[] statements =
            context.IsRelational() ? context.Dialect().LimitIdleTime(context.Database.GetDbConnection(), limit) : [];
        return string.Concat(statements.Select(statement => $"{statement}; "));
    }

    public async ValueTask DisposeAsync()
    {
        if (_changedConnection is not { } connection)
            return;

        if (connection.DbConnection is { State: ConnectionState.Open } open)
        {
            // If this fails, the session has ended, and its settings with it. The transaction keeps its result.
            Task resetting = open.AskAsync(context.Dialect().ResetIdleTime!, transaction: null, CancellationToken.None);
            await resetting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await connection.CloseAsync().ConfigureAwait(false);
    }
}
