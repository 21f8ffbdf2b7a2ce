using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Says what the errors of the databases mean, without a reference to their drivers.</summary>
internal static class DatabaseErrors
{
    private const string MySqlCode = "Server Error Code";
    private const int MySqlDuplicate = 1062;
    private const int MySqlDeadlock = 1213;

    /// <summary>Whether a key exists already; null for a database whose errors Catga does not know.</summary>
    internal static bool? IsDuplicateKey(this DbContext context, Exception failure) => Find(failure) switch
    {
        null => false,
        var error when context.UsesPostgres() => error.SqlState is "23505",
        var error when context.UsesMariaDb() => error.Data[MySqlCode] is MySqlDuplicate,
        var error => context.Database.ProviderName switch
        {
            DatabaseProviders.Sqlite => error.Message.Contains("UNIQUE constraint failed", StringComparison.Ordinal),
            DatabaseProviders.SqlServer when error.Data["HelpLink.EvtID"] is string code => code is "2601" or "2627",
            _ => null,
        },
    };

    /// <summary>
    /// Whether the database has rolled the transaction back, and would commit each further statement by itself. Only
    /// MariaDB and MySQL do that. The other databases, or their drivers, refuse such statements.
    /// </summary>
    internal static bool EndsTransactionSilently(Exception failure) => Find(failure)?.Data[MySqlCode] is MySqlDeadlock;

    private static DbException? Find(Exception? failure) =>
        failure as DbException ?? (failure is null ? null : Find(failure.InnerException));
}
