using System.Data.Common;
using System.Linq.Expressions;
using System.Text.RegularExpressions;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>SQL Server.</summary>
internal sealed partial class SqlServerDialect : Dialect
{
    // The ids of databases differ between this view and DB_ID() on Azure SQL.
    private const string FindLockingReads =
        "SELECT name FROM sys.databases WHERE name = DB_NAME() AND is_read_committed_snapshot_on = 0";

    internal override int? UsualPoolSize => 100;

    internal override string CountTransactions => "SELECT @@TRANCOUNT";

    // Entity Framework adds several rows with one MERGE statement, which numbers them in any order.
    internal override bool NumbersRowsInOrder => false;

    // A server can have the option NOCOUNT for all sessions, and then each count is -1.
    internal override string ShowRowCounts => "SELECT @@OPTIONS & 512; SET NOCOUNT OFF";

    // With XACT_ABORT, a duplicate would end the transaction. The driver sends a statement with parameters through
    // sp_executesql, after which the session has its own settings again.
    internal override string WritePrefix => "SET NOCOUNT OFF; SET XACT_ABORT OFF; ";

    // The hint takes locks at every isolation level. With an update instead, overlapping snapshot transactions would
    // conflict with each other (error 3960).
    internal override string ForShareHint => "WITH (REPEATABLEREAD, ROWLOCK)";

    // A session that has joined a TransactionScope must keep the level of that scope.
    internal override string ResetIsolationLevel => "IF @@TRANCOUNT = 0 SET TRANSACTION ISOLATION LEVEL READ COMMITTED";

    // READPAST alone is not allowed with READ_COMMITTED_SNAPSHOT, nor at a stricter isolation level, which a pooled
    // session keeps from its last user. It skips only locks of rows, and not those of pages.
    internal override string SkipLocked => "WITH (READPAST, READCOMMITTEDLOCK, ROWLOCK)";

    internal override string ReadCommitted => "WITH (READCOMMITTED)";

    // The server prefers to scan a small table, and would then wait for each uncommitted row.
    internal override string SeekOnly => "WITH (FORCESEEK)";

    [GeneratedRegex(@"FROM [^\r\n]*?\] AS \[\w+\]", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex ChangedTable { get; }

    internal override string ForcePrimaryKey(string change) => ChangedTable.Replace(change, $"$0 {SeekOnly}", count: 1);

    // READPAST would not skip a row with a shared lock, which is compatible with the update lock of the search. The
    // timeout, in milliseconds, outlasts a usual commit, and ends with the statement, which has parameters.
    internal override string ChangeWithoutWaiting(RowsChange change) =>
        "SET LOCK_TIMEOUT 200; "
        + (change.Assignment is null ? "DELETE FROM [r]" : $"UPDATE [r] SET {change.Assignment}")
        + $" FROM {change.Table} AS [r] {SeekOnly} WHERE {change.HasKey} AND {change.Condition}";

    // After a deadlock or a conflict of snapshots, the driver runs further commands without a transaction.
    internal override bool EndsTransactionSilently(Exception failure) =>
        Find(failure)?.Data[SqlServerErrorNumber] is "1205" or "3960";

    internal override string? ExplainRefusedSavepoint(DbException error) => error.Data[SqlServerErrorNumber] is "627"
        ? "A transactional handler needs a savepoint, but SQL Server allows none in a distributed transaction. Use "
            + "only one connection and one database in the transaction, or add [NotTransactional] to the handler."
        : null;

    // The server compares the last six bytes first. UUID version 8 denotes a custom layout.
    internal override Guid CreateId(DateTimeOffset now)
    {
        string id = Guid.CreateVersion7(now).ToString("N");
        return Guid.Parse($"{id[20..]}8{id[13..20]}{id[..12]}");
    }

    internal override async Task CheckSettingsAsync(
        DbConnection connection, StartupReport report, CancellationToken cancellationToken)
    {
        using DbCommand query = connection.CreateCommand();
        query.CommandText = FindLockingReads;
        if (await query.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is string name)
        {
            report.Add(
                WarningCode.LockingReads,
                $"The database {name} has READ_COMMITTED_SNAPSHOT off, so a transaction that has enqueued or scheduled "
                + "work can block the outbox, the scheduler and runs with keys until it ends. Run ALTER DATABASE "
                + $"[{name}] SET READ_COMMITTED_SNAPSHOT ON.");
        }

        if (HasMars(connection.ConnectionString))
        {
            report.Add(
                WarningCode.MultipleActiveResultSets,
                "The connection enables MultipleActiveResultSets, which disables savepoints in Entity Framework. A "
                + "nested command cannot fail on its own, and a handler cannot join its caller's transaction. Remove "
                + "MultipleActiveResultSets from the connection string.");
        }
    }

    internal static bool HasMars(string connection)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connection };
        return (settings.TryGetValue("MultipleActiveResultSets", out object? value)
                || settings.TryGetValue("Multiple Active Result Sets", out value))
            && $"{value}".ToUpperInvariant() is "TRUE" or "YES";
    }

    internal override Expression<Func<TRow, bool>>? CompareExactly<TRow>(string column, string valueWithDot) =>
        row => EF.Property<string>(row!, column) + "." == EF.Functions.Collate(valueWithDot, "Latin1_General_BIN2");

    protected override DatabaseError Interpret(DbException error) => error.Data[SqlServerErrorNumber] switch
    {
        "2601" or "2627" => DatabaseError.Duplicate,
        "1205" => DatabaseError.Deadlock,
        "3902" or "3903" or "3930" => DatabaseError.TransactionEnded,
        "-2" or "1222" or "3960" => DatabaseError.Transient,
        "2628" or "8152" => DatabaseError.RefusedValue,
        "229" or "230" => DatabaseError.Denied,
        "208" => DatabaseError.MissingTable,
        string => DatabaseError.Other,
        _ => base.Interpret(error),
    };
}
