using System.Data.Common;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Runs Catga's own work at read committed, whatever isolation level a pooled session has kept.</summary>
/// <remarks>
/// On SQL Server, a session keeps the level of its last transaction. At serializable, Catga's reads would wait for open
/// transactions and block the heartbeat. At snapshot, its changes would conflict. The sessions of the application's
/// contexts are left as they are.
/// </remarks>
internal sealed class IsolationResetInterceptor(DatabaseScopes scopes) : DbConnectionInterceptor
{
    private Dialect? _dialect;

    /// <summary>Prepares a connection that was opened without Entity Framework.</summary>
    internal static Task ResetAsync(DbContext context, CancellationToken cancellationToken) =>
        context.Dialect().ResetIsolationLevel is { } reset
            ? context.ExecuteInSessionAsync(reset, cancellationToken)
            : Task.CompletedTask;

    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
    {
        if (FindStatement(eventData.Context) is not { } reset)
            return;

        using DbCommand command = connection.CreateCommand();
        command.CommandText = reset;
        command.ExecuteNonQuery();
    }

    public override Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
        FindStatement(eventData.Context) is { } reset
            ? connection.AskAsync(reset, transaction: null, cancellationToken)
            : Task.CompletedTask;

    // A connection can be opened while the model is built, so the dialect does not come from the model.
    private string? FindStatement(DbContext? context) => context is not null && scopes.Contains(context)
        ? (_dialect ??= Dialect.Of(context.Database.ProviderName)).ResetIsolationLevel
        : null;
}
