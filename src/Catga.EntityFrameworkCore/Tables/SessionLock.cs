using System.Data;
using System.Data.Common;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A named lock that the database frees when a session ends. It is a hint, and protects nothing.</summary>
internal static class SessionLock
{
    /// <summary>Takes a lock for the session of an open connection, or keeps it.</summary>
    /// <returns>Whether the session has it.</returns>
    internal static Task<bool> TryHoldAsync(DbContext context, long key, CancellationToken cancellationToken) =>
        AskAsync(context, locks => locks.TryHold(context.Database.GetDbConnection(), key), cancellationToken);

    /// <summary>Whether no session has a lock.</summary>
    internal static Task<bool> IsFreeAsync(DbContext context, long key, CancellationToken cancellationToken) =>
        AskAsync(context, locks => locks.IsFree(key), cancellationToken);

    /// <summary>Whether a session of this database has a lock. On MariaDB, the names are server-wide.</summary>
    internal static Task<bool> IsHeldHereAsync(DbContext context, long key, CancellationToken cancellationToken) =>
        AskAsync(context, locks => locks.IsHeldHere(key), cancellationToken);

    private static async Task<bool> AskAsync(
        DbContext context, Func<INamedLocks, string> question, CancellationToken cancellationToken)
    {
        try
        {
            return context.Dialect() is INamedLocks locks
                && await context.AskSessionAsync(question(locks), cancellationToken).ConfigureAwait(false) is 1 or 1L;
        }
        catch (DbException) when (context.Database.GetDbConnection().State == ConnectionState.Open)
        {
            // Some servers refuse named locks. The election must work without the hint.
            return false;
        }
    }
}
