using System.Data.Common;
using System.Linq.Expressions;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>MySQL and MariaDB, which have the same providers.</summary>
/// <remarks>Named locks are held by sessions, and their names are global to the server.</remarks>
internal sealed partial class MySqlDialect(string provider) : Dialect, INamedLockDialect
{
    // Without HEX, the comparison would ignore the case of the database name.
    private const string OwnSessions = "information_schema.PROCESSLIST WHERE HEX(DB) = HEX(DATABASE())";

    internal override int? UsualPoolSize => 100;

    // Oracle's provider turns -1 into varchar(max), which MySQL does not know.
    internal override int? UnlimitedLength => IsOfOracle ? null : base.UnlimitedLength;

    internal override bool ReleasesSavepoints => true;

    internal override bool LosesTransactions => true;

    internal override bool LocksScannedRows => true;

    internal override bool SharesDuplicateLocks => true;

    internal override string ForShare => "LOCK IN SHARE MODE";

    internal override string ResetIdleTime => "SET SESSION wait_timeout = DEFAULT, net_write_timeout = DEFAULT";

    private bool IsOfOracle => provider == "MySql.EntityFrameworkCore";

    [GeneratedRegex(
        @"^(?:UPDATE|(?<delete>DELETE)(?: `\w+`)?\s+FROM) (?<table>(?<name>`[^\n]+?`)(?: AS (?<name>`\w+`))?)\s",
        RegexOptions.Multiline,
        Timeout.Infinite)]
    private static partial Regex ChangedTable { get; }

    public string Tag(long process) => $"SELECT {Lock(process)}";

    public string Tag(long process, int serial) => $"SELECT CONNECTION_ID(), {Lock(process)}";

    // The server hides the sessions of other users. The second lock shows those users that hidden sessions exist.
    public string TestTag(long process) => $"{Tag(process)}, GET_LOCK({HeartbeatLock(process)}, 0)";

    // The database of a tenant can be on another server, whose sessions have the same numbers.
    public string ScopeOfNumbers(DbConnection connection) => $"{connection.DataSource}/{connection.Database}";

    public string HasHiddenSessions(long process) =>
        $"SELECT IS_USED_LOCK({HeartbeatLock(process)}) NOT IN (SELECT ID FROM information_schema.PROCESSLIST)";

    public string FindTagged(long process, string? only) =>
        $"SELECT ID FROM {OwnSessions} AND ID <> CONNECTION_ID() "
        + $"AND IS_USED_LOCK(CONCAT('catga/{process}/', ID)) = ID" + (only is null ? "" : $" AND ID IN ({only})");

    public string EndSession(long session) => $"KILL CONNECTION {session}";

    public string TryHold(DbConnection connection, long key) =>
        $"SELECT IF(IS_USED_LOCK('catga/{key}') = CONNECTION_ID(), 1, GET_LOCK('catga/{key}', 0))";

    public string IsFree(long key) => $"SELECT IS_FREE_LOCK('catga/{key}')";

    public string IsHeldHere(long key) => $"SELECT COUNT(*) FROM {OwnSessions} AND ID = IS_USED_LOCK('catga/{key}')";

    internal override string NegateDuplicate(string column) => $" ON DUPLICATE KEY UPDATE {column} = -{column}";

    // DELETE accepts an index hint only in its multi-table form.
    internal override string ForcePrimaryKey(string change) => ChangedTable.Replace(
        change,
        static head => (head.Groups["delete"].Success ? $"DELETE {head.Groups["name"]} FROM" : "UPDATE")
            + $" {head.Groups["table"]} FORCE INDEX (PRIMARY)\n",
        count: 1);

    // The limit makes the server run the inner query first, and the join then reads only the rows that it has locked.
    internal override string ChangeWithoutWaiting(RowsChange change)
    {
        string table = $"{change.Table} FORCE INDEX (PRIMARY)";
        string rows = $"(SELECT {change.Key} AS catga_key FROM {table} WHERE {change.HasKey} LIMIT {int.MaxValue} "
            + $"FOR UPDATE SKIP LOCKED) AS unlocked STRAIGHT_JOIN {table} ON {change.Key} = catga_key";
        return change.Assignment is null
            ? $"DELETE {change.Table} FROM {rows} WHERE {change.Condition}"
            : $"UPDATE {rows} SET {change.Assignment} WHERE {change.Condition}";
    }

    internal override string[] LimitIdleTime(DbConnection connection, TimeSpan limit)
    {
        long seconds = (long)Math.Ceiling(limit.TotalSeconds);
        return [$"SET SESSION wait_timeout = {seconds}, net_write_timeout = {seconds}"];
    }

    internal override Expression<Func<TRow, bool>>? CompareExactly<TRow>(string column, string valueWithDot) =>
        IsOfOracle || provider.EndsWith("EntityFrameworkCore.MySql", StringComparison.Ordinal)
            ? row => EF.Property<string>(row!, column) + "." == EF.Functions.Collate(valueWithDot, "utf8mb4_bin")
            : null;

    protected override DatabaseError Interpret(DbException error) => error.Data[ServerErrorCode] switch
    {
        1062 => DatabaseError.Duplicate,
        MySqlDeadlock => DatabaseError.Deadlock,
        1366 or 1406 or 3988 => DatabaseError.RefusedValue,
        1142 or 1143 => DatabaseError.Denied,
        1146 => DatabaseError.MissingTable,
        1094 => DatabaseError.MissingSession,
        1205 => DatabaseError.Transient,
        _ => error.IsTransient ? DatabaseError.Transient : DatabaseError.Other,
    };

    private static string Lock(long process) => $"GET_LOCK(CONCAT('catga/{process}/', CONNECTION_ID()), 0)";

    private static string HeartbeatLock(long process) => $"CONCAT('catga/{process}/in/', CRC32(DATABASE()))";
}
