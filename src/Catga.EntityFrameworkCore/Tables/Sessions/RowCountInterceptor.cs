using System.Data.Common;
using System.Globalization;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Makes each session report how many rows a statement changed. Leases and fences depend on it.</summary>
internal sealed class RowCountInterceptor : DbConnectionInterceptor
{
    // Only servers that hide the counts pay for a statement on each connection.
    private volatile bool _areShown;
    private volatile bool _wereHidden;

    /// <summary>Prepares a connection that was opened without Entity Framework.</summary>
    internal static Task ShowAsync(DbContext context, CancellationToken cancellationToken) =>
        context.Dialect().ShowRowCounts is { } show
            ? context.ExecuteInSessionAsync(show, cancellationToken)
            : Task.CompletedTask;

    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
    {
        if (FindStatement(eventData.Context) is not { } show)
            return;

        using DbCommand command = connection.CreateCommand();
        command.CommandText = show;
        RecordOption(command.ExecuteScalar());
    }

    public override async Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        if (FindStatement(eventData.Context) is { } show)
            RecordOption(await connection.AskAsync(show, transaction: null, cancellationToken).ConfigureAwait(false));
    }

    // A connection can be opened while the model is built, so the dialect does not come from the model.
    private string? FindStatement(DbContext? context)
    {
        if (_areShown || context is null)
            return null;

        string? show = Dialect.Of(context.Database.ProviderName).ShowRowCounts;
        if (show is null)
            _areShown = true;
        return show;
    }

    // A later result can come from a session on which this class has already turned the counts on.
    private void RecordOption(object? option)
    {
        if (Convert.ToInt32(option, CultureInfo.InvariantCulture) != 0)
            _wereHidden = true;
        _areShown = !_wereHidden;
    }
}
