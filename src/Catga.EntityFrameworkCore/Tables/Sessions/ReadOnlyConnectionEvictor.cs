using System.Diagnostics;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Gets rid of the connections to a server that has become read-only in a failover.</summary>
/// <remarks>
/// They still work, so the pool would hand them out forever, although a new one would reach the new primary. Npgsql
/// empties its pool when the server ends a session. Behind a pooler, this also ends a session of the pooler.
/// </remarks>
internal sealed class ReadOnlyConnectionEvictor
{
    // The server may be read-only on purpose. In that case, the pool must not be cleared after every failure.
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private long _lastEnd;

    /// <summary>Whether a failure says that a session is read-only, and none was ended a moment ago.</summary>
    internal bool MustEnd(Exception failure)
    {
        long last = Volatile.Read(ref _lastEnd);
        return Dialect.IsReadOnly(failure)
            && Stopwatch.GetElapsedTime(last) >= MinInterval
            && Interlocked.CompareExchange(ref _lastEnd, Stopwatch.GetTimestamp(), last) == last;
    }

    /// <summary>Empties the pool. A statement that does this by ending its session always fails.</summary>
    internal static async Task EndAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (context.Dialect().EndOwnSession is not { } ending)
        {
            context.ClearPool();
            return;
        }

        await TableSchemaCheck.ConnectAsync(context, cancellationToken).ConfigureAwait(false);
        await context.ExecuteInSessionAsync(ending, cancellationToken).ConfigureAwait(false);
    }
}
