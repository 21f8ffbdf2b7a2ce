using System.Diagnostics;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>The heartbeat connection. If it stops responding, it is replaced well within a lease.</summary>
/// <remarks>Its timeouts use real time, because a test clock can stop or jump.</remarks>
internal sealed class DatabaseHeartbeatConnection(ApplicationDatabase database, ConnectionPoolerMonitor pooler)
{
    private const int QuickAttempts = 2;
    private const int LeasesInPooler = 5;

    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(1);

    private volatile Session? _session;
    private TimeSpan? _lastDuration;
    private volatile int _unansweredCount;
    private volatile bool _isCutOff;

    internal bool IsOpen => _session is { IsOpen: true };

    /// <summary>Whether a late heartbeat is waiting in a connection pooler that this process can still reach.</summary>
    internal bool WaitsForPooler => pooler.IsFound && !_isCutOff
        && (_session is not { HasConnected: false } opening || Stopwatch.GetElapsedTime(opening.Start) < MinTimeout);

    /// <summary>Opens the connection for the current heartbeat.</summary>
    internal async Task ConnectAsync(DbContext context, CancellationToken cancellationToken)
    {
        await TableSchemaCheck.ConnectAsync(context, cancellationToken).ConfigureAwait(false);
        if (_session is { } session && ReferenceEquals(session.Context, context))
        {
            session.HasConnected = true;
            _isCutOff = false;
        }
    }

    /// <summary>Records that the connection works. Any further delay in this heartbeat is a wait for a lock.</summary>
    internal void RecordResponse() => _unansweredCount = 0;

    /// <summary>Runs a heartbeat, which opens the connection if it is closed. Calls must not overlap.</summary>
    /// <param name="beat">Sends the statements of the heartbeat.</param>
    /// <param name="lease">How long the process may be unresponsive; null if the heartbeat has no timeout.</param>
    /// <param name="cancellationToken">Canceled when the process stops.</param>
    internal async Task RunAsync(
        Func<DbContext, CancellationToken, Task> beat, TimeSpan? lease, CancellationToken cancellationToken)
    {
        Session session = _session ??= new(database.Open(out DbContext context), context);
        bool clearsPool = _unansweredCount == QuickAttempts || (_unansweredCount > QuickAttempts && pooler.IsFound);
        long start = Stopwatch.GetTimestamp();
        CancellationTokenSource abandoned = new();
        CancellationToken token = abandoned.Token;

        // SQLite blocks the thread while another transaction writes, and that can be the thread of a timer.
        Task running = Task.Run(
            () =>
            {
                // If two connections did not respond, the idle ones in the pool probably will not either.
                if (clearsPool)
                    session.Context.ClearPool();
                return beat(session.Context, token);
            },
            CancellationToken.None);
        try
        {
            await WaitAsync(running, session, lease, cancellationToken).ConfigureAwait(false);
            _lastDuration = Stopwatch.GetElapsedTime(start);
            session.IsOpen = true;
            abandoned.Dispose();
        }
        catch (Exception failure)
        {
            _isCutOff = !session.HasConnected || (failure.InnerException ?? failure) is not TimeoutException;
            _session = null;
            _unansweredCount += failure is TimeoutException || clearsPool ? 1 : 0;
            _ = AbandonAsync(session, running, abandoned);
            using TimeLimit limit = new(MinTimeout, TimeProvider.System, cancellationToken);
            await database.HandleFailureAsync(failure, limit.Token).ConfigureAwait(false);
            throw;
        }
    }

    internal Task CloseAsync() => Interlocked.Exchange(ref _session, null)?.CloseAsync() ?? Task.CompletedTask;

    // A pooler that accepts a new connection is alive but full. A new attempt would lose its position in the queue.
    private async Task WaitAsync(Task running, Session session, TimeSpan? lease, CancellationToken cancellationToken)
    {
        TimeSpan limit = FindLimit(lease);
        if (pooler.IsFound && _unansweredCount >= QuickAttempts && lease is { } usual)
        {
            await running.WaitAsync(MinTimeout, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompleted && session.HasConnected && !cancellationToken.IsCancellationRequested)
            {
                pooler.RecordWait();
                limit = usual * LeasesInPooler;
            }
        }

        await running.WaitAsync(limit, TimeProvider.System, cancellationToken).ConfigureAwait(false);
    }

    // A database that is only slow gets more time.
    private TimeSpan FindLimit(TimeSpan? lease) => (lease, _lastDuration) switch
    {
        ({ } longest, { } last) when _unansweredCount < QuickAttempts => TimeSpan.FromTicks(long.Max(
            long.Clamp(last.Ticks * 3, longest.Ticks / ProcessHeartbeat.BeatsPerLease, longest.Ticks / 2),
            MinTimeout.Ticks)),
        _ => lease ?? Timeout.InfiniteTimeSpan,
    };

    // A driver needs seconds to cancel a statement on a dead connection, and the next heartbeat cannot wait for that.
    private static async Task AbandonAsync(Session session, Task running, CancellationTokenSource abandoned)
    {
        using (abandoned)
            await Task.WhenAll(abandoned.CancelAsync(), running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await session.CloseAsync().ConfigureAwait(false);
    }

    private sealed record Session(AsyncServiceScope Scope, DbContext Context)
    {
        internal long Start { get; } = Stopwatch.GetTimestamp();

        internal bool HasConnected { get; set; }

        /// <summary>Whether a heartbeat has succeeded on this connection.</summary>
        internal bool IsOpen { get; set; }

        internal async Task CloseAsync() => await DisposeAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The context can outlive its scope.
        private async Task DisposeAsync()
        {
            await using (Scope.ConfigureAwait(false))
                await Context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }
}
