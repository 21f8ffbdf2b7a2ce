using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A named lock that the database frees when a session ends. It is a hint, and protects nothing.</summary>
internal static class SessionLock
{
    /// <summary>Takes a lock for the session of an open connection, or keeps it.</summary>
    /// <returns>Whether the session has it.</returns>
    internal static Task<bool> TryHoldAsync(DbContext context, long key, CancellationToken cancellationToken) =>
        AskAsync(
            context,
            context.UsesPostgres()
                ? $"SELECT CASE WHEN {IsOwnSession(context)} THEN pg_try_advisory_lock({key})::int ELSE 0 END"
                : $"SELECT IF(IS_USED_LOCK('catga/{key}') = CONNECTION_ID(), 1, GET_LOCK('catga/{key}', 0))",
            cancellationToken);

    /// <summary>Whether no session has a lock.</summary>
    internal static Task<bool> IsFreeAsync(DbContext context, long key, CancellationToken cancellationToken) =>
        AskAsync(
            context,
            context.UsesPostgres()
                ? $"SELECT pg_try_advisory_xact_lock_shared({key})::int"
                : $"SELECT IS_FREE_LOCK('catga/{key}')",
            cancellationToken);

    /// <summary>Whether a session of this database has a lock. On MariaDB, the names are server-wide.</summary>
    internal static Task<bool> IsHeldHereAsync(DbContext context, long key, CancellationToken cancellationToken) =>
        AskAsync(
            context,
            context.UsesPostgres()
                ? $"SELECT (NOT pg_try_advisory_xact_lock_shared({key}))::int"
                : $"SELECT COUNT(*) FROM {ProcessMark.SessionsOfMariaDb} AND ID = IS_USED_LOCK('catga/{key}')",
            cancellationToken);

    // A pooler tells its clients another number than that of the server's process. There, the lock would stay with a
    // session that others use next, and outlive this process.
    private static string IsOwnSession(DbContext context) =>
        context.Database.GetDbConnection() is NpgsqlConnection connection
            ? FormattableString.Invariant($"pg_backend_pid() = {connection.ProcessID}")
            : "false";

    private static async Task<bool> AskAsync(DbContext context, string question, CancellationToken cancellationToken)
    {
        try
        {
            return await context.AskSessionAsync(question, cancellationToken).ConfigureAwait(false) is 1 or 1L;
        }
        catch (DbException) when (context.Database.GetDbConnection().State == ConnectionState.Open)
        {
            // Some servers refuse named locks. The election must work without the hint.
            return false;
        }
    }
}
