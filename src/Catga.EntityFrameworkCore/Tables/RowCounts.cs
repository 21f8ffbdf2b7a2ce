using System.Data.Common;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Lets SQL Server say how many rows a statement has changed. Leases and fences depend on it.</summary>
/// <remarks>A server can have the option NOCOUNT for all sessions, and then each answer is -1.</remarks>
internal sealed class RowCounts : DbConnectionInterceptor
{
    private const string AskAndShow = "SELECT @@OPTIONS & 512; SET NOCOUNT OFF";

    // Only servers with the option pay for a statement on each connection.
    private volatile bool _areShown;
    private volatile bool _wereHidden;

    /// <summary>Prepares a connection that was opened without Entity Framework.</summary>
    internal static Task ShowAsync(DbContext context, CancellationToken cancellationToken) =>
        context.Database.ProviderName == DatabaseProviders.SqlServer
            ? context.AskSessionAsync(AskAndShow, cancellationToken)
            : Task.CompletedTask;

    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
    {
        if (!MayBeHidden(eventData.Context))
            return;

        using DbCommand command = connection.CreateCommand();
        command.CommandText = AskAndShow;
        Note(command.ExecuteScalar());
    }

    public override Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
        MayBeHidden(eventData.Context) ? AskAsync(connection, cancellationToken) : Task.CompletedTask;

    private async Task AskAsync(DbConnection connection, CancellationToken cancellationToken) => Note(
        await connection.AskAsync(AskAndShow, transaction: null, cancellationToken).ConfigureAwait(false));

    private bool MayBeHidden(DbContext? context)
    {
        if (!_areShown && context is not null && context.Database.ProviderName != DatabaseProviders.SqlServer)
            _areShown = true;
        return !_areShown;
    }

    // A later answer can come from a session that this class has changed.
    private void Note(object? option)
    {
        if (Convert.ToInt32(option, CultureInfo.InvariantCulture) != 0)
            _wereHidden = true;
        _areShown = !_wereHidden;
    }
}
