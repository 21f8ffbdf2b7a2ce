using System.Data.Common;
using System.Security.Cryptography;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Marks the transactions of this process, so that another one can end them if this one is frozen.</summary>
/// <remarks>
/// The mark is a named lock that nobody waits for. On PostgreSQL, it belongs to the transaction, so it also works
/// behind a pooler.
/// </remarks>
internal sealed class ProcessMark(TimeProvider clock)
{
    private const int UnknownSession = 1094;

    private long _validUntil = long.MinValue;

    /// <summary>A positive random number that names this process in the database.</summary>
    internal long Id { get; } = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & long.MaxValue;

    /// <summary>Marks the transactions for a while, because the others know that this process runs.</summary>
    internal void UseFor(TimeSpan duration) =>
        Volatile.Write(ref _validUntil, (clock.GetElapsedTime(0) + duration).Ticks);

    /// <summary>Returns the statement that marks a transaction; empty while this process looks frozen.</summary>
    internal string Prepare(DbContext context) =>
        Volatile.Read(ref _validUntil) is not long.MinValue and var until && clock.GetElapsedTime(0).Ticks < until
            ? CreateStatement(context)
            : "";

    /// <summary>Returns the statement that marks a transaction; empty if the database has no named locks.</summary>
    internal string CreateStatement(DbContext context) =>
        context.UsesPostgres() ? $"SELECT pg_advisory_xact_lock_shared({High(Id)}, {Low(Id)})"
        : context.UsesMariaDb() ? $"DO GET_LOCK(CONCAT('catga/{Id}/', CONNECTION_ID()), 0)"
        : "";

    /// <summary>Ends the sessions that have the mark of a process. The database undoes their transactions.</summary>
    /// <returns>Their number.</returns>
    internal static async Task<int> EndSessionsAsync(
        DbContext context, long process, CancellationToken cancellationToken)
    {
        if (context.UsesPostgres())
        {
            return (int)(long)(await context.AskSessionAsync(
                "SELECT COUNT(pg_terminate_backend(pid)) FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2 "
                + $"AND classid = {High(process)} AND objid = {Low(process)}",
                cancellationToken).ConfigureAwait(false))!;
        }

        DbCommand marked = context.Database.GetDbConnection().CreateCommand();
        marked.CommandText =
            $"SELECT ID FROM information_schema.PROCESSLIST WHERE IS_USED_LOCK(CONCAT('catga/{process}/', ID)) = ID";
        IReadOnlyList<long> sessions =
            await marked.ReadAsync(static row => row.GetInt64(0), cancellationToken).ConfigureAwait(false);
        foreach (long session in sessions)
        {
            try
            {
                await context.AskSessionAsync($"KILL CONNECTION {session}", cancellationToken).ConfigureAwait(false);
            }
            catch (DbException gone) when (gone.Data["Server Error Code"] is UnknownSession)
            {
                // A third process has ended it at the same time.
            }
        }

        return sessions.Count;
    }

    private static long High(long id) => id >> 32;

    private static long Low(long id) => id & int.MaxValue;
}
