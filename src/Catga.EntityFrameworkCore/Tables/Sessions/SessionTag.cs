using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Tags the transactions of this process, so that they can be ended if it freezes or loses them.</summary>
/// <remarks>
/// The tag is a named lock that nobody waits for. A server shows the locks of all its databases, and a restored copy
/// contains the process IDs of the original, so each search is limited to the current database.
/// </remarks>
internal sealed class SessionTag(TimeProvider clock)
{
    private readonly ConcurrentDictionary<DbConnection, TaggedTransaction> _open = [];
    private readonly ConcurrentDictionary<(string Server, long Number), bool> _givenUpSessions = [];
    private long _validUntil = long.MinValue;
    private long _transactions;

    /// <summary>A positive random number that identifies this process in the database.</summary>
    internal long Id { get; } = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & long.MaxValue;

    private bool IsInUse =>
        Volatile.Read(ref _validUntil) is not long.MinValue and var until && clock.GetElapsedTime(0).Ticks < until;

    /// <summary>Whether the database has named locks.</summary>
    internal static bool IsSupported(DbContext context) => context.Dialect() is INamedLockDialect;

    /// <summary>Enables tagging for a while, because other processes know that this one is alive.</summary>
    internal void UseFor(TimeSpan duration) =>
        Volatile.Write(ref _validUntil, (clock.GetElapsedTime(0) + duration).Ticks);

    /// <summary>Tests the session tag on the heartbeat connection.</summary>
    internal Task TestTagAsync(DbContext context, CancellationToken cancellationToken) =>
        context.ExecuteInSessionAsync(LocksOf(context).TestTag(Id), cancellationToken);

    /// <summary>Tags the transaction of a context, and detects if its connection is lost before it ends.</summary>
    /// <param name="context">The context.</param>
    /// <param name="limits">Statements of <see cref="IdleTransactionTimeout"/>, which share the round trip.</param>
    /// <param name="mayWait">Whether the tag may be deferred to the next statement, if there are no limits.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async Task TagAsync(DbContext context, string limits, bool mayWait, CancellationToken cancellationToken)
    {
        if (!IsInUse || !IsSupported(context))
        {
            if (limits.Length > 0)
                await context.ExecuteInSessionAsync(limits.TrimEnd(), cancellationToken).ConfigureAwait(false);
            return;
        }

        int serial = (int)(Interlocked.Increment(ref _transactions) % int.MaxValue) + 1;
        INamedLockDialect locks = LocksOf(context);
        object? answer =
            (mayWait && limits.Length == 0 ? locks.TryDeferTag(context.Database.GetDbConnection(), Id, serial) : null)
            ?? await context.ExecuteInSessionAsync($"{locks.Tag(Id, serial)}; {limits}".TrimEnd(), cancellationToken)
                .ConfigureAwait(false);
        (string, long) name = (ServerOf(context), Convert.ToInt64(answer, CultureInfo.InvariantCulture));

        // After a restart, MariaDB uses the same numbers again.
        _givenUpSessions.TryRemove(name, out _);
        IRelationalConnection owner = context.GetService<IRelationalConnection>();
        if (!_open.ContainsKey(owner.DbConnection))
            owner.DbConnection.StateChange += OnStateChanged;
        _open[owner.DbConnection] = new(name, owner, owner.CurrentTransaction);
    }

    /// <summary>Ends the sessions whose connections this process has lost during a transaction.</summary>
    /// <returns>The number of these sessions that still existed.</returns>
    internal async Task<int> EndLostSessionsAsync(DbContext context, CancellationToken cancellationToken)
    {
        (string Server, long Number)[] lost = [.. _givenUpSessions.Keys];
        string numbers =
            string.Join(", ", lost.Where(each => each.Server == ServerOf(context)).Select(each => each.Number));
        int ended =
            numbers.Length == 0 ? 0 : await EndAsync(context, Id, numbers, cancellationToken).ConfigureAwait(false);
        Array.ForEach(lost, each => _givenUpSessions.TryRemove(each, out _));
        return ended;
    }

    /// <summary>Terminates the sessions with a process's tag. The database rolls back their transactions.</summary>
    /// <returns>Their number.</returns>
    /// <exception cref="UnauthorizedAccessException">The database hides the sessions.</exception>
    internal static async Task<int> EndSessionsAsync(
        DbContext context, long process, CancellationToken cancellationToken)
    {
        if (LocksOf(context).HasHiddenSessions(process) is { } question
            && await context.ExecuteInSessionAsync(question, cancellationToken).ConfigureAwait(false) is 1 or 1L)
        {
            throw new UnauthorizedAccessException("The sessions belong to another user, and this one cannot see them.");
        }

        return await EndAsync(context, process, only: null, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<int> EndAsync(
        DbContext context, long process, string? only, CancellationToken cancellationToken)
    {
        DbCommand marked = context.Database.GetDbConnection().CreateCommand();
        marked.CommandText = LocksOf(context).FindTagged(process, only);
        IReadOnlyList<long> sessions =
            await marked.ReadAsync(static row => row.GetInt64(0), cancellationToken).ConfigureAwait(false);
        foreach (string ending in sessions.Select(LocksOf(context).EndSession).OfType<string>())
        {
            try
            {
                await context.ExecuteInSessionAsync(ending, cancellationToken).ConfigureAwait(false);
            }
            catch (DbException gone) when (context.Dialect().Classify(gone) == DatabaseError.MissingSession)
            {
                // A third process has ended it at the same time.
            }
        }

        return sessions.Count;
    }

    // Entity Framework clears a transaction before it closes the connection. The reverse order means a lost connection.
    private void OnStateChanged(object sender, StateChangeEventArgs change)
    {
        if (change.CurrentState is not (ConnectionState.Closed or ConnectionState.Broken))
            return;

        var connection = (DbConnection)sender;
        connection.StateChange -= OnStateChanged;
        if (_open.TryRemove(connection, out TaggedTransaction? tagged)
            && tagged.Owner.CurrentTransaction == tagged.Transaction)
            _givenUpSessions[tagged.Name] = true;
    }

    private static INamedLockDialect LocksOf(DbContext context) => (INamedLockDialect)context.Dialect();

    private static string ServerOf(DbContext context) =>
        LocksOf(context).ScopeOfNumbers(context.Database.GetDbConnection());

    private sealed record TaggedTransaction(
        (string, long) Name, IRelationalConnection Owner, IDbContextTransaction? Transaction);
}
