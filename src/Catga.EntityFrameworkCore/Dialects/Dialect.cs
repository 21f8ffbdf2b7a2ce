using System.Data.Common;
using System.Linq.Expressions;
using Catga.Startup;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>The statements of one database, and the meaning of its errors.</summary>
/// <remarks>
/// This base class supports unknown providers, using only portable Entity Framework features. A dialect with more
/// capabilities implements <see cref="INamedLockDialect"/>, <see cref="IBatchDialect"/> or
/// <see cref="INotificationDialect"/>.
/// </remarks>
internal class Dialect
{
    /// <summary>The <c>Exception.Data</c> key of the error number in MySQL and compatible drivers.</summary>
    protected const string ServerErrorCode = "Server Error Code";

    /// <summary>The <c>Exception.Data</c> key of the error number, as text, in the SQL Server driver.</summary>
    protected const string SqlServerErrorNumber = "HelpLink.EvtID";

    protected const int MySqlDeadlock = 1213;
    private const int MySqlOptionForbids = 1290;
    private const int MySqlReadOnlyMode = 1836;
    private const string SqlServerReadOnly = "3906";

    /// <summary>Whether a transaction that writes blocks all other writers.</summary>
    internal virtual bool HasOneWriter => false;

    /// <summary>The size of the driver's pool, unless the connection string sets one; null for no limit.</summary>
    internal virtual int? UsualPoolSize => null;

    /// <summary>The <c>MaxLength</c> value that creates a column of unlimited length.</summary>
    internal virtual int? UnlimitedLength => -1;

    /// <summary>Whether rows that are saved together get their generated keys in insertion order.</summary>
    internal virtual bool NumbersRowsInOrder => true;

    internal virtual bool ReleasesSavepoints => false;

    /// <summary>Whether a transaction can end undetected, so that later statements run in autocommit mode.</summary>
    internal virtual bool LosesTransactions => false;

    /// <summary>A query that returns 0 if the session has no transaction; null if there is none.</summary>
    internal virtual string? CountTransactions => null;

    /// <summary>Whether an update or delete locks all rows that it scans, and so waits for uncommitted ones.</summary>
    internal virtual bool LocksScannedRows => false;

    /// <summary>A statement that fails in an aborted transaction; null if the commit itself would fail.</summary>
    internal virtual string? CheckTransaction => null;

    /// <summary>Whether a rejected insertion keeps a shared lock on the existing row.</summary>
    internal virtual bool SharesDuplicateLocks => false;

    /// <summary>The INSERT suffix that skips a duplicate; null if the error has to be caught.</summary>
    internal virtual string? SkipDuplicate => null;

    /// <summary>The query suffix that takes shared row locks; null if there is none.</summary>
    internal virtual string? ForShare => null;

    /// <summary>The table hint that takes the place of <see cref="ForShare"/>; null if there is none.</summary>
    internal virtual string? ForShareHint => null;

    /// <summary>The statement that resets a pooled session to read committed; null if the pool does that.</summary>
    internal virtual string? ResetIsolationLevel => null;

    /// <summary>SQL that turns row counts on, and returns 0 if they were already on; null if they always are.</summary>
    internal virtual string? ShowRowCounts => null;

    /// <summary>A prefix that shields a parameterized write from the session settings of a handler.</summary>
    internal virtual string? WritePrefix => null;

    /// <summary>The table hint of a query that may skip locked rows; null if queries never wait for them.</summary>
    internal virtual string? SkipLocked => null;

    /// <summary>The table hint of a query that must not wait for rows outside its range of an index.</summary>
    internal virtual string? SeekOnly => null;

    /// <summary>The table hint against dirty reads; null if the pool resets the isolation level of a session.</summary>
    internal virtual string? ReadCommitted => null;

    /// <summary>SQL that ends its own session, so that the driver clears its pool; null if it would not.</summary>
    internal virtual string? EndOwnSession => null;

    /// <summary>SQL that undoes <see cref="LimitIdleTime"/>; null if the limit ends with its transaction.</summary>
    internal virtual string? ResetIdleTime => null;

    /// <summary>Selects the dialect by provider name, so that the provider's package need not be referenced.</summary>
    internal static Dialect Of(string? provider) => provider switch
    {
        "Npgsql.EntityFrameworkCore.PostgreSQL" => new PostgresDialect(),
        "Microsoft.EntityFrameworkCore.Sqlite" => new SqliteDialect(),
        "Microsoft.EntityFrameworkCore.SqlServer" => new SqlServerDialect(),
        not null when provider.Contains("MySql", StringComparison.Ordinal) => new MySqlDialect(provider),
        _ => new Dialect(),
    };

    /// <summary>Whether a session is read-only. MySQL has the standard code only for read-only transactions.</summary>
    internal static bool IsReadOnly(Exception failure) =>
        failure.GetBaseException() is DbException error
        && (error.SqlState == "25006"
            || error.Data[ServerErrorCode] is MySqlOptionForbids or MySqlReadOnlyMode
            || error.Data[SqlServerErrorNumber] is SqlServerReadOnly);

    /// <summary>Whether the driver sends a savepoint of this transaction together with the next statement.</summary>
    internal virtual bool DefersSavepoints(DbTransaction transaction) => false;

    /// <summary>Sends a short statement without waiting for it. Returns false if the caller has to send it.</summary>
    internal virtual bool TrySendWithoutWaiting(DbConnection connection, string statement) => false;

    /// <summary>Describes the remedy if the transaction cannot have savepoints; null for other failures.</summary>
    internal virtual string? ExplainRefusedSavepoint(DbException error) => null;

    /// <summary>Describes the remedy if the server has ended an idle transaction; null for other failures.</summary>
    internal virtual string? ExplainIdleEnd(Exception failure, Type request, bool isOverLimit) => null;

    /// <summary>A query that returns whether the session is behind a pooler; null if that is undetectable.</summary>
    internal virtual string? IsBehindPooler(DbConnection connection) => null;

    /// <summary>Whether the transaction was rolled back, but the driver would accept the next statement.</summary>
    internal virtual bool EndsTransactionSilently(Exception failure) =>
        Find(failure)?.Data[ServerErrorCode] is MySqlDeadlock;

    /// <summary>Classifies the database error in an exception or its inner exceptions.</summary>
    internal DatabaseError Classify(Exception failure) =>
        Find(failure) is { } error ? Interpret(error) : DatabaseError.Other;

    internal bool HasRefusedValue(Exception failure) => Classify(failure) == DatabaseError.RefusedValue;

    /// <summary>The INSERT suffix that negates a column of a duplicate row; null if it is not needed.</summary>
    internal virtual string? NegateDuplicate(string column) => null;

    /// <summary>Forces an Entity Framework update or delete to find its rows by primary key only.</summary>
    internal virtual string ForcePrimaryKey(string change) => change;

    /// <summary>Writes a statement that skips locked rows, or fails soon; null if the database has none.</summary>
    internal virtual string? ChangeWithoutWaiting(RowsChange change) => null;

    /// <summary>Creates an ID that the database sorts by time, so that an index grows at its end.</summary>
    internal virtual Guid CreateId(DateTimeOffset now) => Guid.CreateVersion7(now);

    /// <summary>Reports the settings of an open connection and its database that interfere with Catga.</summary>
    internal virtual Task CheckSettingsAsync(
        DbConnection connection, StartupReport report, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Reads how long the server lets a transaction be idle; null if it has no limit.</summary>
    internal virtual Task<TimeSpan?> ReadIdleLimitAsync(DbConnection connection, CancellationToken cancellationToken) =>
        Task.FromResult<TimeSpan?>(null);

    /// <summary>The statements that make the database end a transaction whose client stays idle.</summary>
    internal virtual string[] LimitIdleTime(DbConnection connection, TimeSpan limit) => [];

    /// <summary>Compares a column, followed by a dot, byte for byte; null if the collation is not known.</summary>
    /// <remarks>Entity Framework accepts the name of a collation only as a constant.</remarks>
    internal virtual Expression<Func<TRow, bool>>? CompareExactly<TRow>(string column, string valueWithDot) => null;

    // An unknown provider often serves a relative of a known database.
    protected virtual DatabaseError Interpret(DbException error) =>
        error.SqlState is "42P01" or "42S02"
        || error.Message.Contains("no such table", StringComparison.Ordinal)
        || error.Message.Contains("Invalid object name", StringComparison.Ordinal)
            ? DatabaseError.MissingTable
            : DatabaseError.Unknown;

    protected static DbException? Find(Exception? failure) =>
        failure as DbException ?? (failure is null ? null : Find(failure.InnerException));
}
