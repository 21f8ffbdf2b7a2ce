using System.Collections.Concurrent;
using System.Data.Common;
using System.Linq.Expressions;
using Catga.Jobs;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>PostgreSQL.</summary>
/// <remarks>Npgsql is a compile-time reference only: PostgreSQL applications have it, others never load it.</remarks>
internal sealed class PostgresDialect : Dialect, INamedLockDialect, IBatchDialect, INotificationDialect
{
    // Plain SQL has no statement that raises an error, so casting this text to a number raises one.
    private const string MissedRow = "Catga: the run was stopped or has moved.";

    // What version() contains on Windows and macOS, where the server logs each attempt to set tcp_user_timeout.
    private static readonly string[] SystemsWithoutSendTimeout = ["windows", "mingw", "Visual C++", "darwin"];

    private readonly ConcurrentDictionary<(string Server, string Database), bool> _lacksSendTimeout = new();

    public string Commit => "COMMIT";

    // With IN instead of an array, the server can run the inner query several times, and take more than the limit.
    public string Claim(string findPause) => $"""
        UPDATE [] SET [Stage] = {RunStage.Running:D}, [State] = {JobRunState.Running:D}, [Retried] = 0,
            [Starts] = [Starts] + 1, [Version] = [Version] + 1, [Worker] = $5, [Node] = $6, [BeganAt] = $2
        WHERE [Id] = ANY (ARRAY(
            SELECT [Id] FROM []
            WHERE [Stage] = {RunStage.Ready:D} AND [Queue] = $1 AND [StartAt] BETWEEN $7 AND $2
                AND [Message] <> ALL ($3) AND NOT EXISTS ({findPause})
            ORDER BY [StartAt] LIMIT $4 FOR UPDATE SKIP LOCKED))
        RETURNING [*]
        """;

    // The number of starts is 1 for a claimed run, and 0 for a waiting one. Sorting makes the server use the index.
    public string AddAndClaim(string findPause) => $"""
        INSERT INTO [] ([Id], [Queue], [Message], [Content], [Headers], [Caller], [TraceParent], [DueAt], [StartAt],
            [Retried], [Failures], [HoldsKey], [HasOwnId], [Starts], [Version], [Stage], [State],
            [Worker], [Node], [BeganAt])
        SELECT $4, $1, $9, $10, $11, $12, $13, $14, $15, 0, 0, false, false, starts, starts + 1,
            starts * {RunStage.Running:D}, starts * {JobRunState.Running:D},
            CASE starts WHEN 1 THEN $5 END, CASE starts WHEN 1 THEN $6 END, CASE starts WHEN 1 THEN $2 END
        FROM (SELECT (NOT EXISTS ({findPause}) AND (
            SELECT [StartAt] FROM []
            WHERE [Stage] = {RunStage.Ready:D} AND [Queue] = $1 AND [StartAt] BETWEEN $7 AND $2
                AND [Message] <> ALL ($3)
            ORDER BY [StartAt] LIMIT 1) IS NULL)::int OFFSET 0) claim (starts){SkipDuplicate}
        RETURNING [Starts]
        """;

    // If another transaction has locked the first blocked run, the second one must not overtake it.
    public string HandOver(string findPause, string[] columns) => $"""
        WITH successor AS (
            UPDATE [] SET [Stage] = {RunStage.Running:D}, [State] = {JobRunState.Running:D}, [Retried] = 0,
                [HoldsKey] = true, [Starts] = [Starts] + 1, [Version] = [Version] + 1, [Worker] = $3, [Node] = $9,
                [BeganAt] = $10
            WHERE [Id] = (
                SELECT [Id] FROM [] first
                WHERE [Id] = (SELECT [Id] FROM [] WHERE [Key] = $5 AND [Stage] = {RunStage.Blocked:D}
                        ORDER BY [StartAt] LIMIT 1)
                    AND [Stage] + 0 = {RunStage.Blocked:D} AND [Message] = ANY ($6) AND NOT EXISTS ({findPause})
                    AND NOT EXISTS (SELECT 1 FROM [] WHERE [Stage] IN ({RunStage.Ready:D}, {RunStage.AsksForKey:D})
                        AND [Queue] = $4 AND [StartAt] < first.[StartAt] OFFSET 0)
                FOR UPDATE SKIP LOCKED)
            RETURNING [*]),
        changed AS (
            UPDATE [] SET [Stage] = COALESCE((SELECT $7 FROM successor), {RunStage.ReturnsKey:D}),
                [HoldsKey] = NOT EXISTS (TABLE successor),
                {string.Join(", ", columns.Select((column, index) => $"[{column}] = ${index + 11}"))}
            WHERE [Id] = $1 AND [Version] = $2 AND [Worker] = $3
            RETURNING '1'::text)
        SELECT successor.*, COALESCE((TABLE changed), '{MissedRow}')::int FROM (SELECT) one LEFT JOIN successor ON true
        """;

    public string FindPause => "SELECT 1 FROM [] WHERE [Name] = $8";

    public string FindNext { get; } = $"""
        SELECT LEAST(
            (SELECT [StartAt] FROM [] WHERE [Stage] = {RunStage.Ready:D} AND [Queue] = $1 AND [StartAt] > $2
                AND [Message] <> ALL ($3) ORDER BY [StartAt] LIMIT 1),
            (SELECT [StartAt] FROM [] WHERE [Stage] = {RunStage.AsksForKey:D} AND [Queue] = $1
                ORDER BY [StartAt] LIMIT 1),
            (SELECT $2 FROM [] WHERE [Stage] = {RunStage.ReturnsKey:D} AND [Queue] = $1 ORDER BY [StartAt] LIMIT 1))
        """;

    // With an equality, a generic plan could take the order from the primary key, and scan all delayed messages.
    public string ReadMessages =>
        "SELECT [*] FROM [] WHERE [State] BETWEEN $1 AND $1 ORDER BY [State], [Position] LIMIT $2";

    // The query does not see the new row. With an equality, one frequent key could make the server scan the table.
    public string ReturnPredecessor => " RETURNING (SELECT 1 FROM [] other "
        + "WHERE other.[Key] BETWEEN [].[Key] AND [].[Key] ORDER BY other.[Key] LIMIT 1)";

    public string FindNewerToken => "SELECT 1 FROM [] WHERE [Resource] = $1 AND [Token] > $2";

    public string LockFence =>
        "INSERT INTO [] ([Resource], [Token]) VALUES ($1, 1) ON CONFLICT ([Resource]) DO UPDATE SET [Token] = 1";

    internal override int? UsualPoolSize => 100;

    internal override bool ReleasesSavepoints => true;

    // After an error, the server rejects every statement but COMMIT, which rolls back and reports success.
    internal override string CheckTransaction => "SELECT 1";

    internal override string SkipDuplicate => " ON CONFLICT DO NOTHING";

    internal override string ForShare => "FOR SHARE";

    internal override string EndOwnSession => "SELECT pg_terminate_backend(pg_backend_pid())";

    // The server plans this statement for each run, and an aggregate would take longer.
    public string RequireOneRow(string change) =>
        $"WITH changed AS ({change} RETURNING '1'::text) SELECT COALESCE((TABLE changed), '{MissedRow}')::int";

    // The driver infers each array's type from its values. The server converts only between these and their columns.
    public string? InsertAll(IReadOnlyList<string> types) =>
        types.All(type => type is "uuid" or "text" or "integer" or "bigint" or "boolean" or "timestamp with time zone"
            || type.StartsWith("character", StringComparison.Ordinal))
            ? $"INSERT INTO [] ([*]) SELECT * FROM unnest({string.Join(", ", types.Select((_, at) => $"${at + 1}"))})"
                + SkipDuplicate
            : null;

    public bool HasMissedRow(DbException error) => error.Message.Contains(MissedRow, StringComparison.Ordinal);

    // A plan that is made for an empty queue must also suit a long one, and one for a long queue must start no parallel
    // workers. A pooler may not know prepared statements, and a driver that prepares by itself must keep its own.
    public string? BeginPreparing(DbConnection connection) =>
        connection is NpgsqlConnection && !HasAny(connection, "Max Auto Prepare", "Multiplexing", "No Reset On Close")
            ? "SELECT 1, set_config('plan_cache_mode', 'force_generic_plan', false), set_config('jit', 'off', false), "
                + "set_config('enable_seqscan', 'off', false), set_config('enable_sort', 'off', false), "
                + "set_config('max_parallel_workers_per_gather', '0', false) "
                + $"WHERE {IsOwnSession(connection)} AND current_setting('plan_cache_mode', true) IS NOT NULL"
            : null;

    // The pool resets the settings. Leftover prepared statements would slow down each later reset.
    public void EndPreparing(DbConnection connection) => ((NpgsqlConnection)connection).UnprepareAll();

    internal override bool DefersSavepoints(DbTransaction transaction) => transaction is NpgsqlTransaction;

    internal override bool TrySendWithoutWaiting(DbConnection connection, string statement) =>
        NpgsqlPipeline.TrySend(connection, statement);

    // The lock belongs to the transaction, so it also works behind a pooler.
    public string Tag(long process) => $"SELECT pg_advisory_xact_lock_shared({HighBits(process)}, {LowBits(process)})";

    // A query keeps its snapshot until the next statement, and would hold vacuum back while the handler waits.
    public string Tag(long process, int serial) => $"{TagWithNumber(process, serial)}; SHOW transaction_isolation";

    // OFFSET 1 returns no row, but the server still evaluates the skipped row, and so takes the locks.
    public long? TryDeferTag(DbConnection connection, long process, int serial) =>
        NpgsqlPipeline.TryQueue(connection, $"{TagWithNumber(process, serial)} OFFSET 1") ? NumberOf(serial) : null;

    // Behind a pooler, a session may serve another client next, so the same statement also terminates it.
    public string FindTagged(long process, string? only) =>
        "SELECT pid::bigint, pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 "
        + "AND database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND pid IS NOT NULL "
        + $"AND classid = {HighBits(process)} AND objid::bigint IN ({only ?? $"{LowBits(process)}"})";

    // Behind a pooler, the lock would stay with a session that others use next, and outlive this process.
    public string TryHold(DbConnection connection, long key) =>
        $"SELECT CASE WHEN {IsOwnSession(connection)} THEN pg_try_advisory_lock({key})::int ELSE 0 END";

    public string IsFree(long key) => $"SELECT pg_try_advisory_xact_lock_shared({key})::int";

    public string IsHeldHere(long key) => $"SELECT (NOT pg_try_advisory_xact_lock_shared({key}))::int";

    // A queue name has only letters, digits and a few characters that have no meaning in SQL.
    public string Notify(string channel, string payload) =>
        $"NOTIFY {channel}, '{payload.Replace("'", "", StringComparison.Ordinal)}'";

    public string Listen(string channel) => $"LISTEN {channel}";

    // With multiplexing, a connection has no dedicated session, so it counts as being behind a pooler.
    // The search spares each notification and each poll of the election the parsing of the connection string.
    public int SessionOf(DbConnection connection) => connection is NpgsqlConnection session
        && !(session.ConnectionString.Contains("Multiplexing", StringComparison.OrdinalIgnoreCase)
            && HasAny(session, "Multiplexing"))
            ? session.ProcessID
            : 0;

    public async Task ReceiveAsync(
        DbConnection connection,
        Action<string, string, int> receive,
        TimeSpan longestSilence,
        CancellationToken cancellationToken)
    {
        var session = (NpgsqlConnection)connection;
        session.Notification += PassOn;
        try
        {
            while (await session.WaitAsync(longestSilence, cancellationToken).ConfigureAwait(false))
                cancellationToken.ThrowIfCancellationRequested();
        }
        finally
        {
            session.Notification -= PassOn;
        }

        void PassOn(object sender, NpgsqlNotificationEventArgs sent) => receive(sent.Channel, sent.Payload, sent.PID);
    }

    internal override string ChangeWithoutWaiting(RowsChange change) =>
        $"{change.Head} WHERE {change.Key} = ANY (ARRAY(SELECT {change.Key} FROM {change.Table} "
        + $"WHERE {change.HasKey} FOR UPDATE SKIP LOCKED)) AND {change.Condition}";

    internal override string IsBehindPooler(DbConnection connection) => $"SELECT NOT {IsOwnSession(connection)}";

    internal override async Task CheckSettingsAsync(
        DbConnection connection, StartupReport report, CancellationToken cancellationToken)
    {
        using DbCommand query = connection.CreateCommand();
        query.CommandText = "SELECT version()";
        _lacksSendTimeout[(connection.DataSource, connection.Database)] =
            await query.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is string version
            && Array.Exists(SystemsWithoutSendTimeout, system => version.Contains(system, StringComparison.Ordinal));
    }

    internal override async Task<TimeSpan?> ReadIdleLimitAsync(
        DbConnection connection, CancellationToken cancellationToken)
    {
        using DbCommand query = connection.CreateCommand();
        query.CommandText = "SELECT setting::int FROM pg_settings WHERE name = 'idle_in_transaction_session_timeout'";
        return await query.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is int limit and > 0
            ? TimeSpan.FromMilliseconds(limit)
            : null;
    }

    // The server gives its reason and closes the connection. If the next write fails, the driver never reads it.
    internal override string? ExplainIdleEnd(Exception failure, Type request, bool isOverLimit) =>
        Find(failure) is { } error
        && (error.SqlState == "25P03" || (error.InnerException is IOException && isOverLimit))
            ? $"The server ended the {request.Name} transaction, probably because it was idle for longer than "
                + "idle_in_transaction_session_timeout. Add [NotTransactional] to handlers that wait long."
            : null;

    // The second timeout applies while the server cannot send a response, because the process is not reading it.
    internal override string[] LimitIdleTime(DbConnection connection, TimeSpan limit)
    {
        string idle = $"SET LOCAL idle_in_transaction_session_timeout = {(long)limit.TotalMilliseconds}";
        return _lacksSendTimeout.GetValueOrDefault((connection.DataSource, connection.Database))
            ? [idle]
            : [idle, $"SET LOCAL tcp_user_timeout = {(long)limit.TotalMilliseconds}"];
    }

    internal override Expression<Func<TRow, bool>>? CompareExactly<TRow>(string column, string valueWithDot) =>
        row => EF.Property<string>(row!, column) + "." == EF.Functions.Collate(valueWithDot, "C");

    protected override DatabaseError Interpret(DbException error) => error.SqlState switch
    {
        "23505" => DatabaseError.Duplicate,
        "40P01" => DatabaseError.Deadlock,
        "25P02" => DatabaseError.TransactionEnded,
        "22001" or "22021" or "22P05" => DatabaseError.RefusedValue,
        "42501" => DatabaseError.Denied,
        "42P01" => DatabaseError.MissingTable,
        _ => error.IsTransient ? DatabaseError.Transient : DatabaseError.Other,
    };

    // New Npgsql versions remove settings, so these are read by name. Npgsql writes each under its canonical name.
    private static bool HasAny(DbConnection connection, params string[] settings)
    {
        DbConnectionStringBuilder given =
            new() { ConnectionString = new NpgsqlConnectionStringBuilder(connection.ConnectionString).ToString() };
        return settings.Any(name => given.TryGetValue(name, out object? value) && value is not ("0" or "False"));
    }

    // The second lock identifies the transaction itself, because a session ID is meaningless behind a pooler.
    private static string TagWithNumber(long process, int serial) =>
        $"SELECT {NumberOf(serial)}, pg_advisory_xact_lock_shared({HighBits(process)}, {LowBits(process)}), "
        + $"pg_advisory_xact_lock_shared({HighBits(process)}, -{serial})";

    private static long NumberOf(int serial) => -serial & uint.MaxValue;

    private static long HighBits(long process) => process >> 32;

    private static long LowBits(long process) => process & int.MaxValue;

    // A pooler reports a process ID to its clients that differs from that of the server's backend.
    private string IsOwnSession(DbConnection connection) =>
        FormattableString.Invariant($"pg_backend_pid() = {SessionOf(connection)}");
}
